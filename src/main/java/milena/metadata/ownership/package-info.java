/** The controller's rules for the schema registry's topic and for schema validation. */
package milena.metadata.ownership;
