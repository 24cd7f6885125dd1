/**
 * Implements {@code milena keys}, which edits a key file and shows the keys that a cluster needs.
 * Other commands load keys with its options. No command prints a key.
 */
package milena.encryption.cli;
