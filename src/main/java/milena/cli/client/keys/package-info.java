/**
 * {@code milena keys}, which changes a key file and shows the keys that a cluster needs, and the
 * options by which other commands get keys. No command prints a key.
 */
package milena.cli.client.keys;
