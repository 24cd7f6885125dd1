/** These tests produce, consume and run transactions with unmodified client libraries. */
package milena.it.client;
