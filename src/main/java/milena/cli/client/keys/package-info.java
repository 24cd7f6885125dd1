/**
 * {@code milena keys}, which changes a key file, and the options by which other commands get keys.
 * No command prints a key.
 */
package milena.cli.client.keys;
