package milena.node.network;

import static milena.testing.TestCertificate.AUTHORITY;
import static milena.testing.TestCertificate.BOTH_AUTH;
import static milena.testing.TestCertificate.CLIENT_AUTH;
import static milena.testing.TestCertificate.END_ENTITY;
import static milena.testing.TestCertificate.SERVER_AUTH;
import static milena.testing.TestCertificate.SIGNATURE_AND_KEYS;
import static milena.testing.TestCertificate.SIGNATURE_ONLY;
import static milena.testing.TestCertificate.authority;
import static milena.testing.TestCertificate.generate;
import static milena.testing.TestCertificate.pem;
import static milena.testing.TestCertificate.selfSigned;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import milena.testing.TestCertificate;
import milena.testing.TestKeys;

/** Issues the certificates and stores of a controller, two brokers and a client. */
final class TlsSetup {
  static final int CONTROLLER = 1;
  static final int BROKER = 2;
  static final int OTHER_BROKER = 3;
  static final int CLIENT = 4;

  /** The ways in which set-ups differ. The first value of each is the default. */
  enum Choice {
    NAMES(
        "per node",
        "wildcard",
        "CN only",
        "wildcard CN",
        "IPv4",
        "IPv6",
        "empty subject",
        "upper case",
        "with URI",
        "URI only",
        "shared",
        "no host"),
    KEY("secp256r1", "secp384r1", "secp521r1", "RSA", "RSASSA-PSS", "Ed25519", "Ed448", "DSA"),
    PEER_KEY("same", "secp521r1", "RSA", "Ed25519"),
    EXTENSIONS("keytool", "cert-manager", "Vault", "public CA", "openssl req", "by role"),
    CHAIN(
        "root",
        "without root",
        "intermediate",
        "trusted intermediate",
        "cross-signed",
        "RSA root",
        "P-521 root",
        "Ed25519 root",
        "self-signed",
        "trusted leaves",
        "only others trusted",
        "client CA"),
    STORE(
        "JKS",
        "inline PEM",
        "PEM",
        "encrypted PEM",
        "pkcs12",
        "CA in keystore",
        "key password",
        "two keys",
        "default truststore"),
    CLIENT_AUTH("required", "requested", "none"),
    PROTOCOL("SSL", "SASL_SSL"),
    SCOPE("node", "listener"),
    SETTING(
        "ssl.protocol=TLSv1.3",
        "ssl.protocol=TLS",
        "ssl.enabled.protocols=TLSv1.2,TLSv1.1,TLSv1",
        "ssl.enabled.protocols=TLSv1.3",
        "ssl.enabled.protocols=",
        "ssl.cipher.suites=TLS_AES_256_GCM_SHA384",
        "ssl.keymanager.algorithm=PKIX",
        "ssl.trustmanager.algorithm=SunX509",
        "ssl.provider=SunJSSE",
        "ssl.secure.random.implementation=SHA1PRNG",
        "ssl.endpoint.identification.algorithm=HTTPS",
        "ssl.endpoint.identification.algorithm=");

    final List<String> options;

    Choice(String... options) {
      this.options = List.of(options);
    }
  }

  /** RSA keys are slow to generate. */
  private static final Map<String, KeyPair> KEYS = new HashMap<>();

  private final Map<Choice, String> choices;
  private final Path directory;
  private final TestCertificate root;
  private final TestCertificate clientRoot = authority("CN=Client root");
  private final TestCertificate issuer;
  private final Map<Integer, TestCertificate> issued = new TreeMap<>();
  private final Map<Integer, Map<String, String>> settings = new HashMap<>();

  TlsSetup(Map<Choice, String> choices, Path directory) throws Exception {
    this.choices = choices;
    this.directory = directory;
    String rootKey =
        switch (get(Choice.CHAIN)) {
          case "RSA root" -> "RSA";
          case "P-521 root" -> "secp521r1";
          case "Ed25519 root" -> "Ed25519";
          default -> "secp256r1";
        };
    root = selfSigned(key(rootKey, 0), "CN=Root", AUTHORITY);
    issuer =
        switch (get(Choice.CHAIN)) {
          case "intermediate", "trusted intermediate" -> root.issue("CN=Issuer", AUTHORITY);
          case "cross-signed" ->
              authority("CN=Old root")
                  .issue(root.keys(), "CN=Root", AUTHORITY)
                  .issue("CN=Issuer", AUTHORITY);
          default -> root;
        };
    for (int id = CONTROLLER; id <= CLIENT; id++) {
      issued.put(id, issue(id));
    }
    for (int id : issued.keySet()) {
      settings.put(id, store(id));
    }
  }

  String get(Choice choice) {
    return choices.getOrDefault(choice, choice.options.get(0));
  }

  boolean is(Choice choice, String... options) {
    return List.of(options).contains(get(choice));
  }

  String host(int id) {
    return switch (get(Choice.NAMES)) {
      case "IPv4" -> "192.0.2." + id;
      case "IPv6" -> "2001:db8::" + id;
      default -> "node-" + id + ".kafka.example";
    };
  }

  /** The {@code ssl.} settings, without a listener's prefix. */
  Map<String, String> settings(int id) {
    return settings.get(id);
  }

  private static KeyPair key(String type, int id) throws GeneralSecurityException {
    if (!KEYS.containsKey(type + id)) {
      KEYS.put(type + id, generate(type));
    }
    return KEYS.get(type + id);
  }

  /** The subject, and then the alternative names. */
  private List<String> identity(int id) {
    String subject = "CN=node-" + id + ",O=Shop\\, Inc.";
    String uri = "spiffe://shop.example/node-" + id;
    if (id == CLIENT) {
      return List.of(is(Choice.NAMES, "empty subject") ? "" : "CN=ann", "ann.kafka.example");
    }
    return switch (get(Choice.NAMES)) {
      case "wildcard" -> List.of(subject, "*.kafka.example");
      case "CN only" -> List.of("EMAILADDRESS=ops@shop.example,CN=" + host(id) + ",O=Shop");
      case "wildcard CN" -> List.of("CN=*.kafka.example");
      case "empty subject" -> List.of("", host(id));
      case "upper case" -> List.of(subject, host(id).toUpperCase(Locale.ROOT));
      case "with URI" -> List.of("CN=" + host(id), uri);
      case "URI only" -> List.of(subject, uri);
      case "shared" -> List.of("CN=kafka");
      case "no host" -> List.of(subject);
      default -> List.of(subject, host(id));
    };
  }

  private List<byte[]> extensions(int id) {
    return switch (get(Choice.EXTENSIONS)) {
      case "cert-manager" -> List.of(END_ENTITY, SIGNATURE_AND_KEYS);
      case "Vault" -> List.of(SIGNATURE_AND_KEYS, BOTH_AUTH);
      case "public CA" ->
          List.of(END_ENTITY, SIGNATURE_ONLY, id == CLIENT ? CLIENT_AUTH : SERVER_AUTH);
      case "openssl req" -> List.of(AUTHORITY);
      case "by role" -> List.of(id == CONTROLLER ? SERVER_AUTH : CLIENT_AUTH);
      default -> List.of();
    };
  }

  private TestCertificate issue(int id) throws GeneralSecurityException {
    boolean isPeer = id >= OTHER_BROKER && !is(Choice.PEER_KEY, "same");
    KeyPair keys = key(get(isPeer ? Choice.PEER_KEY : Choice.KEY), id);
    List<String> identity = identity(id);
    List<byte[]> all = new ArrayList<>(extensions(id));
    identity.stream().skip(1).map(TestCertificate::names).forEach(all::add);
    byte[][] extensions = all.toArray(byte[][]::new);
    String subject = identity.get(0);
    if (is(Choice.CHAIN, "self-signed", "only others trusted")) {
      return selfSigned(keys, subject.isEmpty() ? "O=Issuer " + id : subject, extensions);
    }
    TestCertificate signer = id == CLIENT && is(Choice.CHAIN, "client CA") ? clientRoot : issuer;
    TestCertificate whole = signer.issue(keys, subject, extensions);
    return is(Choice.CHAIN, "without root", "cross-signed")
        ? new TestCertificate(keys, whole.chain().subList(0, whole.chain().size() - 1))
        : whole;
  }

  private List<X509Certificate> trusted(int id) {
    Stream<TestCertificate> trusted =
        switch (get(Choice.CHAIN)) {
          case "self-signed", "trusted leaves" -> issued.values().stream();
          case "only others trusted" ->
              issued.values().stream().filter(each -> each != issued.get(id));
          case "trusted intermediate" -> Stream.of(issuer);
          case "client CA" -> id == CLIENT ? Stream.of(root) : Stream.of(root, clientRoot);
          default -> Stream.of(root);
        };
    return trusted.map(TestCertificate::certificate).toList();
  }

  private Map<String, String> store(int id) throws Exception {
    TestCertificate own = issued.get(id);
    Map<String, String> values = new HashMap<>();
    if (is(Choice.STORE, "inline PEM")) {
      values.putAll(own.settings());
      values.put("ssl.truststore.certificates", pem(trusted(id)));
    } else if (is(Choice.STORE, "PEM", "encrypted PEM")) {
      String key = own.keyAsPem();
      if (is(Choice.STORE, "encrypted PEM")) {
        key = own.encryptedKeyAsPem(TestKeys.PASSWORD);
        values.put("ssl.key.password", TestKeys.PASSWORD);
      }
      Files.writeString(file("ssl.keystore", "PEM", values), key + pem(own.chain()));
      Files.writeString(file("ssl.truststore", "PEM", values), pem(trusted(id)));
    } else {
      writeKeystore(id, values);
      writeTruststore(id, values);
    }
    String[] setting = get(Choice.SETTING).split("=", 2);
    values.put(setting[0], setting[1]);
    values.put("ssl.client.auth", get(Choice.CLIENT_AUTH));
    if (is(Choice.NAMES, "URI only", "shared", "no host")) {
      values.put("ssl.endpoint.identification.algorithm", "");
    }
    if (is(Choice.KEY, "DSA")) {
      values.put("ssl.enabled.protocols", "TLSv1.2");
    }
    return values;
  }

  private void writeKeystore(int id, Map<String, String> values) throws Exception {
    KeyStore store = emptyStore();
    Map<String, TestCertificate> entries = new HashMap<>(Map.of("localhost", issued.get(id)));
    if (is(Choice.STORE, "key password")) {
      values.put("ssl.key.password", "another");
    } else if (is(Choice.STORE, "CA in keystore")) {
      store.setCertificateEntry("CARoot", root.certificate());
    } else if (is(Choice.STORE, "two keys")) {
      entries.put("former", selfSigned(key("RSA", 0), "CN=former-" + id));
    }
    for (Map.Entry<String, TestCertificate> entry : entries.entrySet()) {
      store.setKeyEntry(
          entry.getKey(),
          entry.getValue().keys().getPrivate(),
          values.getOrDefault("ssl.key.password", TestKeys.PASSWORD).toCharArray(),
          entry.getValue().chain().toArray(X509Certificate[]::new));
    }
    write(store, "ssl.keystore", values);
  }

  private void writeTruststore(int id, Map<String, String> values) throws Exception {
    KeyStore store = emptyStore();
    for (X509Certificate each : trusted(id)) {
      store.setCertificateEntry("ca-" + store.size(), each);
    }
    boolean isDefault = is(Choice.STORE, "default truststore");
    if (isDefault) { // a request for a client's certificate lists all of these
      Path ofJdk = Path.of(System.getProperty("java.home"), "lib", "security", "cacerts");
      KeyStore known = KeyStore.getInstance(ofJdk.toFile(), (char[]) null);
      for (String alias : Collections.list(known.aliases())) {
        store.setCertificateEntry(alias, known.getCertificate(alias));
      }
    }
    Path file = write(store, "ssl.truststore", isDefault ? new HashMap<>() : values);
    if (isDefault) {
      System.setProperty("javax.net.ssl.trustStore", file.toString());
    }
  }

  private KeyStore emptyStore() throws Exception {
    KeyStore store = KeyStore.getInstance(is(Choice.STORE, "pkcs12") ? "pkcs12" : "JKS");
    store.load(null, null);
    return store;
  }

  private Path write(KeyStore store, String prefix, Map<String, String> values) throws Exception {
    Path file = file(prefix, store.getType(), values);
    try (OutputStream out = Files.newOutputStream(file)) {
      store.store(out, TestKeys.PASSWORD.toCharArray());
    }
    values.put(prefix + ".password", TestKeys.PASSWORD);
    return file;
  }

  private Path file(String prefix, String type, Map<String, String> values) throws IOException {
    Path file = Files.createTempFile(directory, prefix, "");
    values.put(prefix + ".type", type);
    values.put(prefix + ".location", file.toString());
    return file;
  }
}
