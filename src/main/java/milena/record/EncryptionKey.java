package milena.record;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Holds a key for XAES-256-GCM (https://c2sp.org/XAES-256-GCM). That cipher derives an AES-256-GCM
 * key from half of each nonce, so one key may encrypt any number of batches with random nonces.
 *
 * <p>Keys are immutable and thread-safe. No method exposes the secret, and keys with the same
 * secret are equal.
 */
public final class EncryptionKey {
  public static final int SECRET_BYTES = 32;
  public static final int NONCE_BYTES = 24;
  static final int TAG_BYTES = 16;

  private static final int BLOCK_BYTES = 16;
  private static final int HALF_NONCE_BYTES = NONCE_BYTES / 2;

  // Finding a cipher costs more than encrypting a small batch.
  private static final ThreadLocal<Cipher> AES = perThread("AES/ECB/NoPadding");
  private static final ThreadLocal<Cipher> GCM = perThread("AES/GCM/NoPadding");

  private final SecretKeySpec secret;
  private final KeyId id;

  /** CMAC's first subkey, K1 in the specification. */
  private final byte[] subkey;

  /**
   * @param secret {@link #SECRET_BYTES} random bytes; they are copied
   * @throws IllegalArgumentException for another length
   */
  public EncryptionKey(byte[] secret) {
    if (secret.length != SECRET_BYTES) {
      throw new IllegalArgumentException(
          "A key has " + SECRET_BYTES + " bytes, not " + secret.length);
    }
    this.secret = new SecretKeySpec(secret, "AES");
    try {
      MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
      sha256.update("milena key id".getBytes(StandardCharsets.US_ASCII));
      this.id = new KeyId(ByteBuffer.wrap(sha256.digest(secret)).getLong());
      this.subkey = doubled(aes(new byte[BLOCK_BYTES]));
    } catch (GeneralSecurityException e) {
      throw unsupported(e);
    }
  }

  public KeyId id() {
    return id;
  }

  /**
   * This thread's AES-256-GCM, set up for one message. The thread's next call takes it over.
   *
   * @param mode {@link Cipher#ENCRYPT_MODE} or {@link Cipher#DECRYPT_MODE}
   */
  Cipher cipher(int mode, byte[] nonce) throws GeneralSecurityException {
    byte[] blocks = new byte[2 * BLOCK_BYTES];
    for (int at = 0; at < blocks.length; at += BLOCK_BYTES) {
      blocks[at + 1] = (byte) (1 + at / BLOCK_BYTES);
      blocks[at + 2] = 'X';
      System.arraycopy(nonce, 0, blocks, at + 4, HALF_NONCE_BYTES);
      for (int i = 0; i < BLOCK_BYTES; i++) {
        blocks[at + i] ^= subkey[i];
      }
    }
    Cipher gcm = GCM.get();
    gcm.init(
        mode,
        new SecretKeySpec(aes(blocks), "AES"),
        new GCMParameterSpec(Byte.SIZE * TAG_BYTES, nonce, HALF_NONCE_BYTES, HALF_NONCE_BYTES));
    return gcm;
  }

  private byte[] aes(byte[] blocks) throws GeneralSecurityException {
    Cipher aes = AES.get();
    aes.init(Cipher.ENCRYPT_MODE, secret);
    return aes.doFinal(blocks);
  }

  /** Multiplies a block by 2 in CMAC's field. */
  private static byte[] doubled(byte[] block) {
    ByteBuffer halves = ByteBuffer.wrap(block);
    long high = halves.getLong(0);
    long low = halves.getLong(Long.BYTES);
    return halves.putLong(high << 1 | low >>> 63).putLong(low << 1 ^ (high >> 63 & 0x87)).array();
  }

  private static ThreadLocal<Cipher> perThread(String transformation) {
    return ThreadLocal.withInitial(
        () -> {
          try {
            return Cipher.getInstance(transformation);
          } catch (GeneralSecurityException e) {
            throw unsupported(e);
          }
        });
  }

  static IllegalStateException unsupported(GeneralSecurityException e) {
    return new IllegalStateException("This JVM's AES-256-GCM failed", e);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof EncryptionKey key && secret.equals(key.secret);
  }

  @Override
  public int hashCode() {
    return id.hashCode();
  }

  @Override
  public String toString() {
    return "EncryptionKey(" + id + ")";
  }
}
