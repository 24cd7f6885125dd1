package milena.backup.cli;

import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.Map;
import java.util.Optional;
import milena.metadata.TopicImage;
import milena.record.EncryptedBatch;
import milena.record.EncryptionKey;
import milena.record.KeyId;
import milena.record.RecordBatch;

/**
 * Chooses the keys that encrypt a backup. A topic keeps its own key, so that erasing that key also
 * reaches the backup and a cluster that is restored from it.
 */
final class BackupKey {
  private final Optional<EncryptionKey> fallback;
  private final Map<String, EncryptionKey> byTopic;
  private final SecureRandom random = new SecureRandom();

  /**
   * @param fallback for all other topics; empty for a plain backup
   */
  BackupKey(Optional<EncryptionKey> fallback, Map<String, EncryptionKey> byTopic) {
    this.fallback = fallback;
    this.byTopic = byTopic;
  }

  private Optional<EncryptionKey> of(String topic) {
    return Optional.ofNullable(byTopic.get(topic)).or(() -> fallback);
  }

  /** Empty if the topic's copy is unencrypted. */
  Optional<KeyId> idOf(String topic) {
    return of(topic).map(EncryptionKey::id);
  }

  /** The content of the backup's file with the key id. */
  String idLine() {
    return fallback.map(key -> key.id() + "\n").orElse("");
  }

  /** A batch as the backup stores it. */
  ByteBuffer stored(ByteBuffer batch, TopicImage topic) {
    Optional<EncryptionKey> key = of(topic.name());
    if (key.isEmpty()) {
      return batch;
    }
    byte[] nonce = new byte[EncryptionKey.NONCE_BYTES];
    random.nextBytes(nonce);
    ByteBuffer encrypted = ByteBuffer.allocate(batch.remaining() + EncryptedBatch.OVERHEAD);
    EncryptedBatch.encrypt(
        RecordBatch.at(batch, batch.position()), topic.id(), key.get(), nonce, encrypted);
    return encrypted.flip();
  }
}
