package milena.testing;

import io.netty.util.NetUtil;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.EdECKey;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import javax.security.auth.x500.X500Principal;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;

/**
 * A key with a certificate chain, issued in this JVM: keytool would take a second for each.
 *
 * @param chain from the key's own certificate to the root
 */
public record TestCertificate(KeyPair keys, List<X509Certificate> chain) {
  public static final byte[] AUTHORITY = extension(19, true, sequence(der(1, hex("ff"))));
  public static final byte[] END_ENTITY = extension(19, true, sequence());
  public static final byte[] SIGNATURE_ONLY = extension(15, true, der(3, hex("0780")));
  public static final byte[] SIGNATURE_AND_KEYS = extension(15, true, der(3, hex("03a8")));
  public static final byte[] SERVER_AUTH = extension(37, false, sequence(purpose(1)));
  public static final byte[] CLIENT_AUTH = extension(37, false, sequence(purpose(2)));
  public static final byte[] BOTH_AUTH = extension(37, false, sequence(purpose(1), purpose(2)));

  private static final AtomicInteger SERIAL = new AtomicInteger();

  /** Generates a key of an algorithm such as RSA, or on a curve such as secp256r1. */
  public static KeyPair generate(String type) throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(type.startsWith("sec") ? "EC" : type);
    if (type.startsWith("sec")) {
      generator.initialize(new ECGenParameterSpec(type));
    } else if (!type.startsWith("Ed")) {
      generator.initialize(2048);
    }
    return generator.generateKeyPair();
  }

  public static TestCertificate authority(String subject) throws GeneralSecurityException {
    return selfSigned(generate("secp256r1"), subject, AUTHORITY);
  }

  public static TestCertificate selfSigned(KeyPair keys, String subject, byte[]... extensions)
      throws GeneralSecurityException {
    return new TestCertificate(keys, List.of()).issue(keys, subject, extensions);
  }

  public TestCertificate issue(String subject, byte[]... extensions)
      throws GeneralSecurityException {
    return issue(generate("secp256r1"), subject, extensions);
  }

  public TestCertificate issue(KeyPair owner, String subject, byte[]... extensions)
      throws GeneralSecurityException {
    return issue(Instant.now().plus(Duration.ofDays(90)), owner, subject, extensions);
  }

  public TestCertificate issue(Instant expiry, KeyPair owner, String subject, byte[]... extensions)
      throws GeneralSecurityException {
    String type =
        keys.getPublic() instanceof EdECKey edwards
            ? edwards.getParams().getName()
            : keys.getPublic().getAlgorithm();
    List<String> scheme =
        switch (type) {
          case "EC" -> List.of("SHA256withECDSA", "06082a8648ce3d040302");
          case "DSA" -> List.of("SHA256withDSA", "0609608648016503040302");
          case "Ed25519" -> List.of(type, "06032b6570");
          case "Ed448" -> List.of(type, "06032b6571");
          default -> List.of("SHA256withRSA", "06092a864886f70d01010b0500");
        };
    byte[] algorithm = sequence(hex(scheme.get(1)));
    X500Principal name = new X500Principal(subject);
    boolean isVersion1 = extensions.length == 0; // as from "openssl x509 -req"
    byte[] body =
        sequence(
            hex(isVersion1 ? "" : "a003020102"),
            der(2, BigInteger.valueOf(SERIAL.incrementAndGet()).toByteArray()),
            algorithm,
            (chain.isEmpty() ? name : certificate().getSubjectX500Principal()).getEncoded(),
            sequence(time(expiry.minus(Duration.ofDays(365))), time(expiry)),
            name.getEncoded(),
            owner.getPublic().getEncoded(),
            isVersion1 ? new byte[0] : der(0xa3, sequence(extensions)));
    Signature signature = Signature.getInstance(scheme.get(0));
    signature.initSign(keys.getPrivate());
    signature.update(body);
    byte[] signed = sequence(body, algorithm, der(3, new byte[1], signature.sign()));
    List<X509Certificate> issued = new ArrayList<>(chain);
    CertificateFactory parser = CertificateFactory.getInstance("X.509");
    issued.add(0, (X509Certificate) parser.generateCertificate(new ByteArrayInputStream(signed)));
    return new TestCertificate(owner, issued);
  }

  public X509Certificate certificate() {
    return chain.get(0);
  }

  public String keyAsPem() {
    return TestKeys.pem("PRIVATE KEY", keys.getPrivate().getEncoded());
  }

  public String encryptedKeyAsPem(String password) throws GeneralSecurityException, IOException {
    Cipher cipher = Cipher.getInstance("PBEWithSHA1AndDESede");
    cipher.init(
        Cipher.ENCRYPT_MODE,
        SecretKeyFactory.getInstance(cipher.getAlgorithm())
            .generateSecret(new PBEKeySpec(password.toCharArray())));
    byte[] encrypted = cipher.doFinal(keys.getPrivate().getEncoded());
    return TestKeys.pem(
        "ENCRYPTED PRIVATE KEY",
        new EncryptedPrivateKeyInfo(cipher.getParameters(), encrypted).getEncoded());
  }

  public static String pem(List<X509Certificate> certificates) throws GeneralSecurityException {
    StringBuilder text = new StringBuilder();
    for (X509Certificate each : certificates) {
      text.append(TestKeys.pem("CERTIFICATE", each.getEncoded()));
    }
    return text.toString();
  }

  /** The settings of a node or client that has this key, and trusts the root of its chain. */
  public Map<String, String> settings() throws GeneralSecurityException {
    return new HashMap<>(
        Map.of(
            "ssl.keystore.type", "PEM",
            "ssl.keystore.key", keyAsPem(),
            "ssl.keystore.certificate.chain", pem(chain),
            "ssl.truststore.type", "PEM",
            "ssl.truststore.certificates", pem(chain.subList(chain.size() - 1, chain.size()))));
  }

  /** For a client with these {@code ssl.} settings of Kafka's clients. */
  public static SSLContext context(Map<String, ?> settings) {
    try (DefaultSslEngineFactory tls = new DefaultSslEngineFactory()) {
      tls.configure(
          new AbstractConfig(new ConfigDef().withClientSslSupport(), settings, false).values());
      return tls.sslContext();
    }
  }

  /** For a client that trusts only the certificate in this PEM file. */
  public static SSLContext trusting(Path certificate) throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    try (InputStream in = Files.newInputStream(certificate)) {
      store.setCertificateEntry(
          "server", CertificateFactory.getInstance("X.509").generateCertificate(in));
    }
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context;
  }

  /** Subject alternative names: hosts, IP addresses and URIs. Critical, as empty subjects need. */
  public static byte[] names(String... names) {
    return extension(
        17, true, sequence(Stream.of(names).map(TestCertificate::name).toArray(byte[][]::new)));
  }

  private static byte[] name(String name) {
    byte[] address = NetUtil.createByteArrayFromIpAddressString(name);
    return address != null
        ? der(0x87, address)
        : der(name.contains("://") ? 0x86 : 0x82, name.getBytes(StandardCharsets.US_ASCII));
  }

  /** The extension with the OID 2.5.29.{@code id}. */
  private static byte[] extension(int id, boolean isCritical, byte[] value) {
    return sequence(
        der(6, hex("551d%02x".formatted(id))), hex(isCritical ? "0101ff" : ""), der(4, value));
  }

  /** The OID 1.3.6.1.5.5.7.3.{@code id}. */
  private static byte[] purpose(int id) {
    return der(6, hex("2b0601050507030" + id));
  }

  private static byte[] time(Instant instant) {
    DateTimeFormatter utc = DateTimeFormatter.ofPattern("yyMMddHHmmss'Z'").withZone(ZoneOffset.UTC);
    return der(0x17, utc.format(instant).getBytes(StandardCharsets.US_ASCII));
  }

  private static byte[] sequence(byte[]... parts) {
    return der(0x30, parts);
  }

  private static byte[] der(int tag, byte[]... parts) {
    int length = Stream.of(parts).mapToInt(part -> part.length).sum();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    out.writeBytes(
        hex((length < 128 ? "%02x" : length < 256 ? "81%02x" : "82%04x").formatted(length)));
    Stream.of(parts).forEach(out::writeBytes);
    return out.toByteArray();
  }

  private static byte[] hex(String digits) {
    return HexFormat.of().parseHex(digits);
  }
}
