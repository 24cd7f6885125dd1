package milena.record;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.concurrent.atomic.AtomicInteger;
import javax.crypto.Cipher;

/**
 * Makes the JDK's GCM fast for large batches. It uses the processor's AES instructions only in
 * methods that the JIT has fully compiled, which takes many thousand calls. With batches of 1 MiB
 * that would be gigabytes at 50 MB/s. So a JVM's first large batches each bring along some tiny
 * messages. {@code bin/milena} has those methods compiled early, but an embedded node lacks its
 * options. This class is thread-safe.
 */
final class CipherWarmUp {
  private static final int LARGE_BYTES = 32 << 10;
  private static final int BYTES_PER_MESSAGE = 1 << 10;
  private static final int MESSAGES_AT_ONCE = 1_000;
  private static final int MESSAGES_IN_ALL = 5_000;
  private static final int MESSAGE_BYTES = 70;

  /** Protects nothing, so a counter will do for its nonces. */
  private static final EncryptionKey KEY = new EncryptionKey(new byte[EncryptionKey.SECRET_BYTES]);

  private static final AtomicInteger MESSAGES = new AtomicInteger();

  private CipherWarmUp() {}

  /** Call it before {@link EncryptionKey#cipher}, since it uses the thread's cipher, too. */
  static void before(int bytes) throws GeneralSecurityException {
    if (bytes < LARGE_BYTES || MESSAGES.get() >= MESSAGES_IN_ALL) {
      return;
    }
    byte[] nonce = new byte[EncryptionKey.NONCE_BYTES];
    byte[] stored = new byte[MESSAGE_BYTES + EncryptionKey.TAG_BYTES];
    byte[] plain = new byte[MESSAGE_BYTES];
    for (int i = Math.min(MESSAGES_AT_ONCE, bytes / BYTES_PER_MESSAGE); i > 0; i--) {
      ByteBuffer.wrap(nonce).putInt(MESSAGES.incrementAndGet());
      Cipher cipher = KEY.cipher(Cipher.ENCRYPT_MODE, nonce);
      cipher.updateAAD(nonce);
      cipher.doFinal(stored, 0, MESSAGE_BYTES, stored, 0);
      cipher = KEY.cipher(Cipher.DECRYPT_MODE, nonce);
      cipher.updateAAD(nonce);
      cipher.doFinal(stored, 0, stored.length, plain, 0);
    }
  }
}
