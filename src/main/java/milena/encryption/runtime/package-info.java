/**
 * Manages a broker's keys for encrypted topics.
 *
 * <p>The actor {@code KeyWatch} polls the key file ({@code KeyFile}), has wrapped keys unwrapped on
 * separate threads ({@code KeySettings}), keeps them in a {@code Keyring}, and publishes an
 * immutable set for the logs ({@code NodeKeys}).
 *
 * <p>The controller stores each broker's key ids, and accepts only settings that name a key that
 * all brokers have ({@code KeyDecisions}). Before the first encrypted batch, it commits an event
 * that releases without encryption can't read ({@code AnnouncedKeys}). It binds each name to one
 * key id ({@code KeyBindings}), and a broker encrypts only with the bound key ({@code UsableKeys}).
 *
 * <p>{@code KeyScan} reads key ids from batch headers, on disk and in remote storage, off the
 * produce path. Brokers announce these ids, so every node knows which keys the records need ({@code
 * StoredKeys}).
 *
 * <p>No message, log line or {@code toString} contains a key, a wrapped key, a token, or the output
 * of a command, a plugin or a KMS.
 */
package milena.encryption.runtime;
