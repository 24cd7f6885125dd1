package milena.testkit.inside;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.ECGenParameterSpec;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import javax.security.auth.x500.X500Principal;

/**
 * Creates a key with a self-signed certificate for localhost and 127.0.0.1. The JDK has no API that
 * issues certificates, and keytool takes a second, so this class encodes one (RFC 5280, in DER).
 */
final class SelfSignedKey {
  static final String STORE_TYPE = "PKCS12";

  private static final int INTEGER = 0x02;
  private static final int BIT_STRING = 0x03;
  private static final int OCTET_STRING = 0x04;
  private static final int OBJECT_ID = 0x06;
  private static final int UTC_TIME = 0x17;
  private static final int SEQUENCE = 0x30;
  private static final int DNS_NAME = 0x82;
  private static final int IP_ADDRESS = 0x87;
  private static final int VERSION = 0xa0;
  private static final int EXTENSIONS = 0xa3;

  private static final byte[] ECDSA_WITH_SHA256 = der(SEQUENCE, objectId("2a8648ce3d040302"));
  private static final byte[] SUBJECT_ALT_NAME = objectId("551d11");
  private static final byte[] V3 = der(VERSION, der(INTEGER, new byte[] {2}));

  private SelfSignedKey() {}

  /** Writes a store that serves as both keystore and truststore. */
  static void write(Path file, String password) {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp256r1"));
      KeyPair keys = generator.generateKeyPair();
      KeyStore store = KeyStore.getInstance(STORE_TYPE);
      store.load(null, null);
      store.setKeyEntry(
          "milena", keys.getPrivate(), password.toCharArray(), new Certificate[] {certify(keys)});
      Files.createDirectories(file.getParent());
      try (OutputStream out = Files.newOutputStream(file)) {
        store.store(out, password.toCharArray());
      }
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("Can't create the TLS certificate in " + file, e);
    }
  }

  private static Certificate certify(KeyPair keys) throws GeneralSecurityException {
    byte[] name = new X500Principal("CN=localhost").getEncoded();
    ZonedDateTime now = ZonedDateTime.now(ZoneOffset.UTC);
    byte[] hosts =
        der(
            SEQUENCE,
            der(DNS_NAME, "localhost".getBytes(US_ASCII)),
            der(IP_ADDRESS, new byte[] {127, 0, 0, 1}));
    byte[] content =
        der(
            SEQUENCE,
            V3,
            der(INTEGER, new byte[] {1}), // the serial number
            ECDSA_WITH_SHA256,
            name,
            der(SEQUENCE, time(now.minusDays(1)), time(now.plusYears(1))),
            name,
            keys.getPublic().getEncoded(),
            der(
                EXTENSIONS,
                der(SEQUENCE, der(SEQUENCE, SUBJECT_ALT_NAME, der(OCTET_STRING, hosts)))));
    Signature signature = Signature.getInstance("SHA256withECDSA");
    signature.initSign(keys.getPrivate());
    signature.update(content);
    byte[] noUnusedBits = {0};
    byte[] signed =
        der(SEQUENCE, content, ECDSA_WITH_SHA256, der(BIT_STRING, noUnusedBits, signature.sign()));
    return CertificateFactory.getInstance("X.509")
        .generateCertificate(new ByteArrayInputStream(signed));
  }

  private static byte[] time(ZonedDateTime time) {
    return der(
        UTC_TIME, DateTimeFormatter.ofPattern("yyMMddHHmmssX").format(time).getBytes(US_ASCII));
  }

  private static byte[] objectId(String hex) {
    return der(OBJECT_ID, HexFormat.of().parseHex(hex));
  }

  /** Encodes a tag, the length and the parts, which must have less than 64 KiB together. */
  private static byte[] der(int tag, byte[]... parts) {
    int length = 0;
    for (byte[] part : parts) {
      length += part.length;
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    if (length > 0xff) {
      out.write(0x82);
      out.write(length >> 8);
    } else if (length > 0x7f) {
      out.write(0x81);
    }
    out.write(length);
    for (byte[] part : parts) {
      out.writeBytes(part);
    }
    return out.toByteArray();
  }
}
