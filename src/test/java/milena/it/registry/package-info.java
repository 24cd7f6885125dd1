/** These tests use the schema registry's port as applications do. */
package milena.it.registry;
