package milena.cli.client.backup;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Optional;
import milena.log.disk.DurableFiles;
import milena.record.EncryptedBatch;
import milena.record.EncryptionKey;
import milena.record.RecordBatch;
import org.apache.kafka.common.Uuid;

/** The key that encrypts the records of a backup, if there is one. */
final class BackupKey {
  /** Has the key's id, so that the next backup knows whether it can go on from this one. */
  private static final String FILE = "key.id";

  private final Optional<EncryptionKey> key;
  private final SecureRandom random = new SecureRandom();

  BackupKey(Optional<EncryptionKey> key) {
    this.key = key;
  }

  /** A batch as the backup stores it. */
  ByteBuffer stored(ByteBuffer batch, Uuid topicId) {
    if (key.isEmpty()) {
      return batch;
    }
    byte[] nonce = new byte[EncryptionKey.NONCE_BYTES];
    random.nextBytes(nonce);
    ByteBuffer encrypted = ByteBuffer.allocate(batch.remaining() + EncryptedBatch.OVERHEAD);
    EncryptedBatch.encrypt(
        RecordBatch.at(batch, batch.position()), topicId, key.get(), nonce, encrypted);
    return encrypted.flip();
  }

  /** Whether the records in this backup have the same key, or likewise none. */
  boolean isOf(Path backup) throws IOException {
    Path file = backup.resolve(FILE);
    return Files.exists(file) ? Arrays.equals(Files.readAllBytes(file), id()) : key.isEmpty();
  }

  /** Whether a backup has records with any key. */
  static boolean isEncrypted(Path backup) throws IOException {
    Path file = backup.resolve(FILE);
    return Files.exists(file) && Files.size(file) > 0;
  }

  /** Call it when the backup has no records with another key. */
  void noteIn(Path backup) throws IOException {
    DurableFiles.replace(backup.resolve(FILE), id(), true);
  }

  private byte[] id() {
    return key.map(each -> each.id() + "\n").orElse("").getBytes(US_ASCII);
  }
}
