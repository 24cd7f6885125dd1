package milena.testing;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** A key with a certificate that it signed itself, made by the JDK's keytool. */
public final class TestKeys {
  public static final String PASSWORD = "secret";
  private static final String TYPE = "PKCS12";
  private static final String ALIAS = "own";

  /** By default, each read of a store spends a tenth of a second on deriving keys. */
  private static final List<String> ITERATION_COUNTS =
      List.of(
          "keystore.pkcs12.keyPbeIterationCount",
          "keystore.pkcs12.certPbeIterationCount",
          "keystore.pkcs12.macIterationCount");

  static {
    ITERATION_COUNTS.forEach(name -> System.setProperty(name, "1"));
  }

  private final Path file;

  private TestKeys(Path file) {
    this.file = file;
  }

  /**
   * @param subject such as {@code CN=broker}
   * @param names alternative names, such as {@code dns:localhost}
   */
  public static TestKeys make(Path file, String subject, String... names) {
    return make(file, 365, subject, names);
  }

  /** A certificate for some days. */
  public static TestKeys make(Path file, int days, String subject, String... names) {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-J-XX:TieredStopAtLevel=1",
                "-J-XX:+UseSerialGC",
                "-genkeypair",
                "-alias",
                ALIAS,
                "-keyalg",
                "EC",
                "-groupname",
                "secp256r1",
                "-dname",
                subject,
                "-validity",
                Integer.toString(days),
                "-storetype",
                TYPE,
                "-keystore",
                file.toString(),
                "-storepass",
                PASSWORD));
    ITERATION_COUNTS.forEach(name -> command.add("-J-D" + name + "=1"));
    if (names.length > 0) {
      command.addAll(List.of("-ext", "san=" + String.join(",", names)));
    }
    try {
      Files.deleteIfExists(file);
      Process keytool = Programs.command(command).redirectErrorStream(true).start();
      String output = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (keytool.waitFor() != 0) {
        throw new AssertionError(output);
      }
      return new TestKeys(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  public Path file() {
    return file;
  }

  /** Writes a store with the certificates of these keys. */
  public static Path trust(Path file, TestKeys... trusted) {
    try (OutputStream out = Files.newOutputStream(file)) {
      trusted(trusted).store(out, PASSWORD.toCharArray());
      return file;
    } catch (IOException | GeneralSecurityException e) {
      throw new AssertionError(e);
    }
  }

  private static KeyStore trusted(TestKeys... keys) throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance(TYPE);
    store.load(null, null);
    for (TestKeys each : keys) {
      store.setCertificateEntry(each.file.toString(), each.certificate());
    }
    return store;
  }

  private KeyStore open() throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance(TYPE);
    try (InputStream in = Files.newInputStream(file)) {
      store.load(in, PASSWORD.toCharArray());
    }
    return store;
  }

  /** For a client that shows this certificate and trusts another. */
  public SSLContext context(TestKeys server) {
    try {
      KeyManagerFactory own = KeyManagerFactory.getInstance("SunX509");
      own.init(open(), PASSWORD.toCharArray());
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(trusted(server));
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(own.getKeyManagers(), trust.getTrustManagers(), null);
      return context;
    } catch (IOException | GeneralSecurityException e) {
      throw new AssertionError(e);
    }
  }

  public X509Certificate certificate() {
    try {
      return (X509Certificate) open().getCertificate(ALIAS);
    } catch (IOException | GeneralSecurityException e) {
      throw new AssertionError(e);
    }
  }

  public String certificateAsPem() {
    try {
      return pem("CERTIFICATE", certificate().getEncoded());
    } catch (GeneralSecurityException e) {
      throw new AssertionError(e);
    }
  }

  public String keyAsPem() {
    try {
      return pem("PRIVATE KEY", open().getKey(ALIAS, PASSWORD.toCharArray()).getEncoded());
    } catch (IOException | GeneralSecurityException e) {
      throw new AssertionError(e);
    }
  }

  static String pem(String kind, byte[] bytes) {
    return Arrays.stream(
            new String[] {
              "-----BEGIN " + kind + "-----",
              Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes),
              "-----END " + kind + "-----"
            })
        .collect(Collectors.joining("\n", "", "\n"));
  }

  /** Converts a PKCS12 keystore to JKS, and returns the new file. */
  public static Path asJks(Path file) throws Exception {
    char[] password = PASSWORD.toCharArray();
    KeyStore from = KeyStore.getInstance(file.toFile(), password);
    KeyStore to = KeyStore.getInstance("JKS");
    to.load(null, null);
    for (String alias : Collections.list(from.aliases())) {
      if (from.isKeyEntry(alias)) {
        to.setKeyEntry(
            alias, from.getKey(alias, password), password, from.getCertificateChain(alias));
      } else {
        to.setCertificateEntry(alias, from.getCertificate(alias));
      }
    }
    Path jks = file.resolveSibling(file.getFileName() + ".jks");
    try (OutputStream out = Files.newOutputStream(jks)) {
      to.store(out, password);
    }
    return jks;
  }
}
