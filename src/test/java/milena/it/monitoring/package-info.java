/** These tests cover metrics, health reports and the web console. */
package milena.it.monitoring;
