/** Adds the keys of encrypted topics to a broker. */
package milena.encryption.node;
