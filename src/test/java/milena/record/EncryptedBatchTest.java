package milena.record;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.Assert.assertArrayEquals;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import javax.crypto.Cipher;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** The cipher, the bytes of an encrypted batch, and a node's keys. */
public class EncryptedBatchTest extends JUnitSuite {
  private static final byte[] NONCE = "ABCDEFGHIJKLMNOPQRSTUVWX".getBytes(US_ASCII);
  private static final Uuid TOPIC = new Uuid(0x0102030405060708L, 0x1112131415161718L);
  private static final EncryptionKey KEY = new EncryptionKey(secret(1));

  @Test
  public void thePublishedVectorsOfXaesComeOut() throws Exception {
    assertEquals("ce546ef63c9cc60765923609b33a9a1974e96e52daf2fcf7075e2271", vector(1, ""));
    assertEquals(
        "986ec1832593df5443a179437fd083bf3fdb41abd740a21f71eb769d",
        vector(3, "c2sp.org/XAES-256-GCM"));
  }

  @Test
  public void anEncryptedBatchHasTheDocumentedBytes() throws Exception {
    ByteBuffer plain = plain(100);
    byte[] nonce = "a nonce for another test".getBytes(US_ASCII);
    byte[] stored = encrypted(plain, nonce).array();

    ByteBuffer expected = ByteBuffer.allocate(plain.remaining() + 48).put(plain.slice(0, 61));
    expected.putInt(8, plain.getInt(8) + 48).put(21, (byte) 0x80);
    MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
    sha256.update("milena key id".getBytes(US_ASCII));
    expected.put(sha256.digest(secret(1)), 0, 8).put(nonce);
    Cipher cipher = KEY.cipher(Cipher.DECRYPT_MODE, nonce);
    cipher.updateAAD(HexFormat.of().parseHex("0102030405060708" + "1112131415161718" + "02"));
    cipher.updateAAD(expected.array(), 21, 40);
    byte[] records = cipher.doFinal(stored, 93, stored.length - 93);
    assertEquals(plain.slice(61, plain.remaining() - 61), ByteBuffer.wrap(records));
    expected.put(stored, 93, stored.length - 93);
    RecordBatch.at(expected, 0).renewCrc();
    assertArrayEquals(expected.array(), stored);
  }

  @Test
  public void aDecryptedBatchEqualsTheOriginalWithTheOffsetsThatTheLogAssigned() {
    for (int valueBytes : new int[] {0, 1, 300, 70_000, 3 << 20}) {
      ByteBuffer plain = plain(valueBytes);
      ByteBuffer direct = ByteBuffer.allocateDirect(plain.remaining()).put(plain.duplicate());
      RecordBatch stored = RecordBatch.at(encrypted(direct.flip()), 0);
      stored.assign(700, 3);
      RecordBatch.at(plain, 0).assign(700, 3);

      ByteBuffer back = ByteBuffer.allocate(plain.remaining());
      assertTrue(stored.isEncrypted() && stored.isCrcValid());
      assertEquals(KEY.id(), EncryptedBatch.keyId(stored));
      assertTrue(EncryptedBatch.decrypt(stored, TOPIC, KEY, back));
      assertEquals(plain, back.flip());
    }
  }

  @Test
  public void aChangedBitOrAnotherTopicIsNoticed() {
    ByteBuffer stored = encrypted(plain(20));
    RecordBatch batch = RecordBatch.at(stored, 0);
    ByteBuffer back = ByteBuffer.allocate(stored.remaining());
    assertFalse(EncryptedBatch.decrypt(batch, new Uuid(1, 2), KEY, back));
    for (int at = RecordBatch.ATTRIBUTES; at < stored.limit(); at++) {
      stored.put(at, (byte) (stored.get(at) ^ 1));
      boolean sameKey = EncryptedBatch.keyId(batch).equals(KEY.id());
      assertFalse("byte " + at, sameKey && EncryptedBatch.decrypt(batch, TOPIC, KEY, back));
      stored.put(at, (byte) (stored.get(at) ^ 1));
    }
    assertEquals(0, back.position());
  }

  @Test
  public void aKeyIsThereErasedOrMissingAndShowsNoSecret() {
    EncryptionKey gone = new EncryptionKey(secret(2));
    Keys keys = new Keys(Map.of("a", KEY, "alias", gone), Map.of("b", gone.id()));

    assertEquals(Optional.of(KEY), keys.named("a"));
    assertEquals(Optional.of(KEY), keys.withId(KeyId.parse(KEY.id().toString())));
    assertEquals(Optional.empty(), keys.named("alias"));
    assertEquals(Optional.empty(), keys.withId(gone.id()));
    assertTrue(keys.isErased(gone.id()));
    assertFalse(keys.isErased(new KeyId(7)));
    assertEquals(
        "Keys({a=EncryptionKey(%s)}, erased {alias=%s, b=%2$s})".formatted(KEY.id(), gone.id()),
        keys.toString());
  }

  private static String vector(int secretByte, String additionalData) throws Exception {
    Cipher cipher = new EncryptionKey(secret(secretByte)).cipher(Cipher.ENCRYPT_MODE, NONCE);
    cipher.updateAAD(additionalData.getBytes(US_ASCII));
    return HexFormat.of().formatHex(cipher.doFinal("XAES-256-GCM".getBytes(US_ASCII)));
  }

  private static byte[] secret(int each) {
    byte[] secret = new byte[EncryptionKey.SECRET_BYTES];
    Arrays.fill(secret, (byte) each);
    return secret;
  }

  private static ByteBuffer plain(int valueBytes) {
    return new BatchBuilder(Compression.NONE)
        .producer(9, (short) 1, 40)
        .append(1_000, "key".getBytes(US_ASCII), new byte[valueBytes])
        .build();
  }

  private static ByteBuffer encrypted(ByteBuffer plain) {
    byte[] nonce = new byte[EncryptionKey.NONCE_BYTES];
    new SecureRandom().nextBytes(nonce);
    return encrypted(plain, nonce);
  }

  private static ByteBuffer encrypted(ByteBuffer plain, byte[] nonce) {
    ByteBuffer into = ByteBuffer.allocate(plain.remaining() + EncryptedBatch.OVERHEAD);
    EncryptedBatch.encrypt(RecordBatch.at(plain, 0), TOPIC, KEY, nonce, into);
    return into.flip();
  }
}
