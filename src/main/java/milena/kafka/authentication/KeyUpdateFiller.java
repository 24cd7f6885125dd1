package milena.kafka.authentication;

import io.netty.handler.ssl.ReferenceCountedOpenSslContext;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.internal.tcnative.SSLContext;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Lets the native TLS library accept a long run of key updates (RFC 8446, 4.6.3).
 *
 * <p>A Java client whose key has reached its usage limit requests a key update for each record that
 * it reads, until the server's update arrives behind a whole response. The library closes a
 * connection after 32 key updates without data between them, and has no setting for that. So this
 * class encrypts a record with one byte of data, as the client would have. The library gets the
 * record before the next update, and the caller drops the byte. These records never leave the
 * process.
 *
 * <p>Only one thread at a time may use an instance.
 */
public final class KeyUpdateFiller implements AutoCloseable {
  /** A run of this length needs a filler before its next update. */
  public static final int RUN_MAX = 30;

  public static final int HEADER_BYTES = 5;

  private static final int TAG_BYTES = 16;
  private static final int NONCE_BYTES = 12;
  private static final int SHA384_BYTES = 48;
  private static final byte KEY_UPDATE = 24;
  private static final byte HANDSHAKE = 22;
  private static final byte DATA = 23;

  /** The key is the native address of the connection, which is all that the library reports. */
  private static final Map<Long, KeyUpdateFiller> OPEN = new ConcurrentHashMap<>();

  private final ReferenceCountedOpenSslEngine engine;
  private final long address;

  /** The client's traffic secret, some updates ago; null without TLS 1.3. */
  private volatile byte[] secret;

  /** Must be called before the handshake of a listener's engine. */
  public KeyUpdateFiller(ReferenceCountedOpenSslEngine engine) {
    this.engine = engine;
    this.address = engine.sslPointer();
    OPEN.put(address, this);
  }

  /** Makes the library report the TLS secrets of a listener's clients. */
  static void watch(ReferenceCountedOpenSslContext listener) {
    SSLContext.setKeyLogCallback(
        address(listener),
        (address, line) -> {
          String[] words = new String(line, StandardCharsets.US_ASCII).split(" ");
          KeyUpdateFiller filler = OPEN.get(address);
          if (filler != null && words[0].equals("CLIENT_TRAFFIC_SECRET_0")) {
            filler.secret = HexFormat.of().parseHex(words[2]);
          }
        });
  }

  /** Netty has no way to the callback. Its public pointer is another, and would crash the JVM. */
  private static long address(ReferenceCountedOpenSslContext listener) {
    try {
      Field address = ReferenceCountedOpenSslContext.class.getDeclaredField("ctx");
      address.setAccessible(true);
      return address.getLong(listener);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * The filler and the same update behind it; empty if the record is no key update of the client.
   *
   * @param record the first after a key update, with its header
   * @param updatesMax how often the key may have changed since the last filler was made
   */
  public List<byte[]> fill(byte[] record, int updatesMax) {
    try {
      byte[] tried = secret;
      for (int i = 0; tried != null && i <= updatesMax; i++) {
        byte[] content = open(tried, record);
        if (content != null) {
          if (!isKeyUpdate(content)) {
            break;
          }
          secret = tried;
          return List.of(seal(0, new byte[] {0, DATA}), seal(1, content));
        }
        tried = derive(tried, "traffic upd", tried.length);
      }
      return List.of();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e); // every Java has the ciphers of TLS 1.3
    }
  }

  /** The message has five bytes, and the record's type follows. Only padding may come after it. */
  private static boolean isKeyUpdate(byte[] content) {
    return content.length > 5
        && content[0] == KEY_UPDATE
        && content[5] == HANDSHAKE
        && Arrays.equals(content, Arrays.copyOf(Arrays.copyOf(content, 6), content.length));
  }

  /** Null if the record is not the first of this secret. */
  private byte[] open(byte[] of, byte[] record) throws GeneralSecurityException {
    if (record.length < HEADER_BYTES + TAG_BYTES) {
      return null;
    }
    try {
      Cipher cipher = cipher(Cipher.DECRYPT_MODE, of, 0);
      cipher.updateAAD(record, 0, HEADER_BYTES);
      return cipher.doFinal(record, HEADER_BYTES, record.length - HEADER_BYTES);
    } catch (AEADBadTagException e) {
      return null;
    }
  }

  private byte[] seal(int sequence, byte[] content) throws GeneralSecurityException {
    int bytes = content.length + TAG_BYTES;
    ByteBuffer record = ByteBuffer.allocate(HEADER_BYTES + bytes);
    record.put(DATA).putShort((short) 0x0303).putShort((short) bytes);
    Cipher cipher = cipher(Cipher.ENCRYPT_MODE, secret, sequence);
    cipher.updateAAD(record.array(), 0, HEADER_BYTES);
    return record.put(cipher.doFinal(content)).array();
  }

  private Cipher cipher(int mode, byte[] of, int sequence) throws GeneralSecurityException {
    String suite = engine.getSession().getCipherSuite();
    byte[] key = derive(of, "key", suite.contains("AES_128") ? 16 : 32);
    byte[] nonce = derive(of, "iv", NONCE_BYTES);
    nonce[NONCE_BYTES - 1] ^= (byte) sequence;
    boolean isAes = suite.contains("AES");
    Cipher cipher = Cipher.getInstance(isAes ? "AES/GCM/NoPadding" : "ChaCha20-Poly1305");
    cipher.init(
        mode,
        new SecretKeySpec(key, isAes ? "AES" : "ChaCha20"),
        isAes ? new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce) : new IvParameterSpec(nonce));
    return cipher;
  }

  /** HKDF-Expand-Label without a context, for no more bytes than the hash has (RFC 8446, 7.1). */
  private static byte[] derive(byte[] from, String label, int bytes)
      throws GeneralSecurityException {
    Mac mac = Mac.getInstance(from.length == SHA384_BYTES ? "HmacSHA384" : "HmacSHA256");
    mac.init(new SecretKeySpec(from, mac.getAlgorithm()));
    byte[] name = ("tls13 " + label).getBytes(StandardCharsets.US_ASCII);
    mac.update(new byte[] {0, (byte) bytes, (byte) name.length});
    mac.update(name);
    return Arrays.copyOf(mac.doFinal(new byte[] {0, 1}), bytes);
  }

  @Override
  public void close() {
    OPEN.remove(address, this);
  }
}
