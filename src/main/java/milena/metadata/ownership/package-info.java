/** The controller's rules for the schema registry's topic. */
package milena.metadata.ownership;
