package milena.record;

import static milena.record.RecordBatch.ATTRIBUTES;
import static milena.record.RecordBatch.ENCRYPTED_FLAG;
import static milena.record.RecordBatch.HEADER_SIZE;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import org.apache.kafka.common.Uuid;

/**
 * Implements the format of a batch with encrypted records. Its header stays readable, so a log
 * needs no key to replicate, recover, index or truncate it.
 *
 * <pre>
 *    0 | header (61), with attribute bit 15, and the length and checksum of these bytes
 *   61 | key id (8)
 *   69 | nonce (24)
 *   93 | the records, compressed and then encrypted
 *      | tag (16)
 * </pre>
 *
 * The tag also covers the topic's id, the magic byte and the header from the attributes on. Like
 * the checksum, it leaves out base offset and leader epoch, which the log assigns later.
 *
 * <p>The methods write at the position of a heap buffer and advance it: the JDK's GCM is slow on
 * direct buffers. Any thread may call them.
 */
public final class EncryptedBatch {
  private static final int KEY_ID = HEADER_SIZE;
  private static final int NONCE = KEY_ID + Long.BYTES;
  private static final int RECORDS = NONCE + EncryptionKey.NONCE_BYTES;

  /** Bytes up to the end of the key's id. */
  public static final int HEAD_SIZE = NONCE;

  /** Bytes that a batch grows by when it is encrypted. */
  public static final int OVERHEAD = RECORDS - HEADER_SIZE + EncryptionKey.TAG_BYTES;

  private EncryptedBatch() {}

  /** The id of an encrypted batch's key; needs only {@link #HEAD_SIZE} bytes. */
  public static KeyId keyId(RecordBatch encrypted) {
    return new KeyId(encrypted.bytes().getLong(encrypted.position() + KEY_ID));
  }

  /**
   * Writes the encrypted form of a batch.
   *
   * @param nonce {@link EncryptionKey#NONCE_BYTES} random bytes that were never used before
   */
  public static void encrypt(
      RecordBatch plain, Uuid topicId, EncryptionKey key, byte[] nonce, ByteBuffer into) {
    int length = plain.sizeInBytes() - HEADER_SIZE;
    int at = putHeader(plain, plain.attributes() | ENCRYPTED_FLAG, length + OVERHEAD, into);
    into.putLong(key.id().bits()).put(nonce, 0, EncryptionKey.NONCE_BYTES);
    into.put(at + RECORDS, plain.bytes(), plain.position() + HEADER_SIZE, length);
    int records = into.arrayOffset() + at + RECORDS;
    try {
      CipherWarmUp.before(length);
      Cipher cipher = key.cipher(Cipher.ENCRYPT_MODE, nonce);
      cipher.updateAAD(additionalData(topicId, into, at));
      cipher.doFinal(into.array(), records, length, into.array(), records);
    } catch (GeneralSecurityException e) {
      throw EncryptionKey.unsupported(e);
    }
    finish(into, at);
  }

  /**
   * Writes a batch as it was before it was encrypted, byte for byte.
   *
   * @param encrypted in a heap buffer
   * @return false if the batch was changed or belongs to another topic; the position stays then
   */
  public static boolean decrypt(
      RecordBatch encrypted, Uuid topicId, EncryptionKey key, ByteBuffer into) {
    int length = encrypted.sizeInBytes() - HEADER_SIZE - OVERHEAD;
    if (length < 0) {
      return false;
    }
    ByteBuffer from = encrypted.bytes();
    byte[] nonce = new byte[EncryptionKey.NONCE_BYTES];
    from.get(encrypted.position() + NONCE, nonce);
    try {
      CipherWarmUp.before(length);
      Cipher cipher = key.cipher(Cipher.DECRYPT_MODE, nonce);
      cipher.updateAAD(additionalData(topicId, from, encrypted.position()));
      cipher.doFinal(
          from.array(),
          from.arrayOffset() + encrypted.position() + RECORDS,
          length + EncryptionKey.TAG_BYTES,
          into.array(),
          into.arrayOffset() + into.position() + HEADER_SIZE);
    } catch (AEADBadTagException e) {
      return false;
    } catch (GeneralSecurityException e) {
      throw EncryptionKey.unsupported(e);
    }
    finish(into, putHeader(encrypted, encrypted.attributes() & ~ENCRYPTED_FLAG, length, into));
    return true;
  }

  /** Copies a header for a batch with this many bytes behind it; returns where it begins. */
  private static int putHeader(RecordBatch of, int attributes, int bodyBytes, ByteBuffer into) {
    int at = into.position();
    into.put(at, of.bytes(), of.position(), HEADER_SIZE)
        .putInt(at + RecordBatch.LENGTH, HEADER_SIZE - RecordBatch.LENGTH_OVERHEAD + bodyBytes)
        .putShort(at + ATTRIBUTES, (short) attributes)
        .position(at + HEADER_SIZE);
    return at;
  }

  private static void finish(ByteBuffer into, int at) {
    RecordBatch made = RecordBatch.at(into, at);
    made.renewCrc();
    into.position(at + made.sizeInBytes());
  }

  private static byte[] additionalData(Uuid topicId, ByteBuffer stored, int at) {
    ByteBuffer data = ByteBuffer.allocate(2 * Long.BYTES + 1 + HEADER_SIZE - ATTRIBUTES);
    data.putLong(topicId.getMostSignificantBits()).putLong(topicId.getLeastSignificantBits());
    data.put(stored.get(at + RecordBatch.MAGIC));
    return data.put(data.position(), stored, at + ATTRIBUTES, data.remaining()).array();
  }
}
