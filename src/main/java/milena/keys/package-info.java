/**
 * A broker's keys for encrypted topics, from the lines of a file to the {@code KeySource} of its
 * logs.
 *
 * <p>{@link milena.keys.KeyFile} parses the file, and {@link milena.keys.KeySettings} gets the keys
 * that it only refers to or has wrapped. The actor {@code KeyWatch} follows the file with a {@code
 * Keyring}, tells the controller and the operator, and publishes to {@link milena.keys.NodeKeys}.
 * {@link milena.keys.KeyScan} finds the key ids that stored records need, and {@code UsableKeys}
 * checks the file's names against the cluster's.
 *
 * <p>No message, log line or {@code toString} has a key, a wrapped key, a token, or anything that a
 * command, a plug-in or a KMS has said.
 */
package milena.keys;
