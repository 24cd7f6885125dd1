/** These tests manage topics, groups, configs and quotas, and load broker plugins. */
package milena.it.admin;
