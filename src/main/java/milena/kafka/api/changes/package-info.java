/** The log of who changed what: one wrapper around the handlers, and the words for each API. */
package milena.kafka.api.changes;
