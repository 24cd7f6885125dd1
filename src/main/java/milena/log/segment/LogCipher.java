package milena.log.segment;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;
import milena.record.EncryptedBatch;
import milena.record.EncryptionKey;
import milena.record.KeyId;
import milena.record.KeySource;
import milena.record.Keys;
import milena.record.RecordBatch;
import milena.record.RecordBatches;
import org.apache.kafka.common.Uuid;

/**
 * Encrypts and decrypts a topic's batches with the keys that the node has at that moment, and
 * notifies the key source when the key of a stored batch is missing. This class is thread-safe.
 *
 * @param nonces fills an array with fresh random bytes, on any thread. A nonce made of an offset or
 *     a counter would repeat after a truncation or a restore, and give the records away
 */
public record LogCipher(String topic, Uuid topicId, KeySource keys, Consumer<byte[]> nonces) {

  /** A cipher that rejects all work that needs a key. */
  public static LogCipher withoutKeys(String topic, Uuid topicId) {
    return new LogCipher(topic, topicId, KeySource.NONE, null);
  }

  /**
   * Copies plain batches into a new buffer, and encrypts those that have data.
   *
   * @throws MissingKeyException if one has data, and the key is missing or erased
   */
  public ByteBuffer encrypt(ByteBuffer plain, String keyName) throws MissingKeyException {
    RecordBatches batches = new RecordBatches().wrap(plain);
    int withData = 0;
    while (batches.next()) {
      withData += batches.batch().hasData() ? 1 : 0;
    }
    if (withData == 0) {
      return plain;
    }
    EncryptionKey key = keys.keys().named(keyName).orElseThrow(() -> missing(keyName));
    ByteBuffer stored = ByteBuffer.allocate(plain.remaining() + withData * EncryptedBatch.OVERHEAD);
    byte[] nonce = new byte[EncryptionKey.NONCE_BYTES];
    batches.wrap(plain);
    while (batches.next()) {
      if (batches.batch().hasData()) {
        nonces.accept(nonce);
        EncryptedBatch.encrypt(batches.batch(), topicId, key, nonce, stored);
      } else {
        stored.put(batches.batch().slice());
      }
    }
    return stored.flip();
  }

  /** The failure for a key, given by name or id. */
  public MissingKeyException missing(String key) {
    return new MissingKeyException("The key %s of %s is missing".formatted(key, topic));
  }

  /** Whether the batch is encrypted with the key of this name. */
  public boolean isEncryptedWith(RecordBatch stored, String keyName) {
    Optional<KeyId> id = keys.keys().named(keyName).map(EncryptionKey::id);
    return stored.isEncrypted() && id.equals(Optional.of(EncryptedBatch.keyId(stored)));
  }

  /** Whether the node lacks the batch's key; needs only {@link EncryptedBatch#HEAD_SIZE} bytes. */
  public boolean lacksKeyOf(RecordBatch stored) {
    if (!stored.isEncrypted()) {
      return false;
    }
    Keys now = keys.keys();
    KeyId id = EncryptedBatch.keyId(stored);
    return now.withId(id).isEmpty() && !now.isErased(id);
  }

  /**
   * Whether a batch has decrypted to nothing by an erasure that may still prove a mistake.
   *
   * @param plain the result of {@link #decrypt(RecordBatch)}
   */
  public boolean isNewlyErased(RecordBatch stored, RecordBatch plain) {
    return stored.isEncrypted()
        && !plain.hasData()
        && keys.isNewlyErased(EncryptedBatch.keyId(stored));
  }

  /** The batch itself if it is plain; else as {@link #decrypt(RecordBatch, ByteBuffer)} has it. */
  public RecordBatch decrypt(RecordBatch stored) throws MissingKeyException, DamagedLogException {
    if (!stored.isEncrypted()) {
      return stored;
    }
    ByteBuffer plain = ByteBuffer.allocate(stored.sizeInBytes());
    decrypt(stored, plain);
    return RecordBatch.at(plain.flip(), 0);
  }

  /**
   * Writes a batch as consumers read it. One whose key is erased has no records.
   *
   * @param stored in a heap buffer
   * @param into a heap buffer with room for the stored size
   * @throws DamagedLogException if the batch was changed, or copied from another topic
   */
  public void decrypt(RecordBatch stored, ByteBuffer into)
      throws MissingKeyException, DamagedLogException {
    if (!stored.isEncrypted()) {
      into.put(stored.slice());
      return;
    }
    if (stored.sizeInBytes() < RecordBatch.HEADER_SIZE + EncryptedBatch.OVERHEAD) {
      throw damaged(stored, "is too short for an encrypted one");
    }
    Keys now = keys.keys();
    KeyId id = EncryptedBatch.keyId(stored);
    Optional<EncryptionKey> key = now.withId(id);
    if (key.isPresent()) {
      if (!EncryptedBatch.decrypt(stored, topicId, key.get(), into)) {
        throw damaged(stored, "doesn't decrypt with its key " + now.describe(id));
      }
    } else if (!stored.isCrcValid()) { // the id itself may be damaged
      throw damaged(stored, "has a wrong checksum");
    } else if (now.isErased(id)) {
      into.put(stored.withoutRecords());
    } else {
      keys.onMissing(topic, id);
      throw missing(id.toString());
    }
  }

  private DamagedLogException damaged(RecordBatch stored, String flaw) {
    return new DamagedLogException(
        "the batch at offset %d of %s %s".formatted(stored.baseOffset(), topic, flaw));
  }
}
