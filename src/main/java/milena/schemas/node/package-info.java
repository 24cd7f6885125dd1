/** Starts the schema registry and its port on a broker. */
package milena.schemas.node;
