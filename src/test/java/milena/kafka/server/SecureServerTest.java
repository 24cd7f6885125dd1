package milena.kafka.server;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNotEquals;
import static org.junit.Assert.assertTrue;

import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.sasl.SaslClient;
import milena.broker.partition.FilePartition;
import milena.common.config.ListenerSecurity;
import milena.common.config.SettingsException;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.ApiRegistry;
import milena.kafka.api.ImageBox;
import milena.kafka.api.NodeIdentityCheck;
import milena.kafka.api.RequestContext;
import milena.kafka.api.ServedFeatures;
import milena.kafka.api.data.LocalTopics;
import milena.kafka.authentication.DecoyScramKeys;
import milena.kafka.authentication.ListenerSettings;
import milena.kafka.authentication.SecureListener;
import milena.kafka.server.limits.Logins;
import milena.kafka.server.wire.ChunkedFileWriter;
import milena.metadata.ClusterImage;
import milena.metadata.ScramKeys;
import milena.metadata.SecurityEvent;
import milena.metadata.SecurityImage;
import milena.metrics.Metrics;
import milena.testing.ShownMetrics;
import milena.testing.TestKeys;
import milena.testing.TokenServer;
import milena.testing.WireClient;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.config.provider.FileConfigProvider;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.auth.AuthenticationContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.PlaintextAuthenticationContext;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient.ScramSaslClientFactory;
import org.junit.After;
import org.junit.Assert;
import org.junit.BeforeClass;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** TLS and SASL over real sockets. */
public class SecureServerTest extends JUnitSuite {
  @ClassRule public static final TemporaryFolder FILES = new TemporaryFolder();

  /** Ciphers for the native library, and for Java's TLS, which is used if any are set. */
  private static final String[] LIBRARIES = {null, "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"};

  private static TestKeys broker;
  private static TestKeys client;
  private static Path trusted;

  private final LocalTopics topics = new LocalTopics();
  private final ImageBox users = new ImageBox();
  private final AtomicLong nowNanos = new AtomicLong();
  private KafkaServer server;
  private ListenerSecurity settings;

  @BeforeClass
  public static void makeKeys() {
    Path folder = FILES.getRoot().toPath();
    broker = TestKeys.make(folder.resolve("broker.p12"), "CN=broker", "dns:localhost");
    client = TestKeys.make(folder.resolve("client.p12"), "CN=ann,OU=shop,O=example");
    trusted = TestKeys.trust(folder.resolve("trusted.p12"), broker, client);
  }

  @After
  public void stop() {
    server.close();
    topics.close();
  }

  /** Starts a server with one listener; {@code others} are names and values in turn. */
  private void start(String protocol, String... others) throws IOException {
    settings = new ListenerSettings(broker, trusted).of(protocol, others);
    server =
        KafkaServer.bind(
            ServerConfigs.of(
                List.of(
                    new ServerConfig.Listener(
                        "IT",
                        "127.0.0.1",
                        0,
                        new SecureListener(
                            settings, false, CompletableFuture.completedFuture(users))))),
            nowNanos::get);
    server.serve(
        new ApiRegistry(
                Map.of(
                    ApiKeys.FETCH,
                    topics.fetchHandler(10),
                    ApiKeys.LIST_GROUPS,
                    new WhoAmI(),
                    ApiKeys.SASL_HANDSHAKE,
                    new SaslRenewalHandler(),
                    ApiKeys.SASL_AUTHENTICATE,
                    new SaslRenewalHandler()))
            .withApiVersions(() -> ServedFeatures.of(ClusterImage.EMPTY.withLastSequence(1)))
            .as(NodeIdentityCheck.broker(1, users)));
  }

  private InetSocketAddress address() {
    return server.addresses().get("IT");
  }

  private WireClient plain() throws IOException {
    return new WireClient(address());
  }

  private WireClient encrypted() throws IOException {
    return new WireClient(address(), client.context(broker).getSocketFactory());
  }

  @Test
  public void aPluginNamesTheClientsOfAPlainListener() throws Exception {
    start("PLAINTEXT", "principal.builder.class", ByAddress.class.getName(), "mesh.type", "Pod");
    assertTrue(SecureListener.isNeeded(settings));
    try (WireClient somebody = plain()) {
      assertEquals("Pod:IT 127.0.0.1 at node 1", whoAmI(somebody));
    }
    assertFalse(SecureListener.isNeeded(new ListenerSettings(broker, trusted).of("PLAINTEXT")));
  }

  /** Names clients as a service mesh does, with a setting of its own. */
  public static final class ByAddress extends DefaultKafkaPrincipalBuilder implements Configurable {
    private Map<String, ?> settings;

    public ByAddress() {
      super(null, null);
    }

    @Override
    public void configure(Map<String, ?> configs) {
      settings = configs;
    }

    @Override
    public KafkaPrincipal build(AuthenticationContext context) {
      PlaintextAuthenticationContext client = (PlaintextAuthenticationContext) context;
      return new KafkaPrincipal(
          (String) settings.get("mesh.type"),
          "%s %s at node %d"
              .formatted(
                  client.listenerName(),
                  client.clientAddress().getHostAddress(),
                  settings.get("broker.id")));
    }
  }

  // TLS.

  @Test
  public void aCertificateNamesItsClient() throws Exception {
    start(
        "SSL",
        "ssl.client.auth",
        "required",
        "ssl.principal.mapping.rules",
        "RULE:^CN=(.*?),OU=shop.*$/$1@shop/U,DEFAULT");
    try (WireClient ann = encrypted()) {
      assertEquals("User:ANN@SHOP", whoAmI(ann));
    }
  }

  @Test
  public void withoutACertificateAClientIsAnonymous() throws Exception {
    start("SSL");
    try (WireClient somebody = encrypted()) {
      assertEquals("User:ANONYMOUS", whoAmI(somebody));
    }
  }

  @Test
  public void readsKeysFromTheSettingsThemselves() throws Exception {
    start(
        "SSL",
        "ssl.keystore.type",
        "PEM",
        "ssl.keystore.location",
        null,
        "ssl.keystore.password",
        null,
        "ssl.keystore.key",
        broker.keyAsPem(),
        "ssl.keystore.certificate.chain",
        broker.certificateAsPem());
    try (WireClient somebody = encrypted()) {
      assertEquals("User:ANONYMOUS", whoAmI(somebody));
    }
  }

  @Test
  public void recordsOfManyPiecesArriveWhole() throws Exception {
    start("SSL");
    topics.topic("t", 1);
    FilePartition partition = topics.host("t", 0);
    String value = "x".repeat(3 * ChunkedFileWriter.PIECE_BYTES + 100);
    partition.append(value).append("last");
    FetchRequestData request = new FetchRequestData().setMaxWaitMs(0).setMinBytes(1);
    FetchTopic topic = new FetchTopic().setTopic("t");
    topic.partitions().add(new FetchPartition().setPartition(0).setPartitionMaxBytes(1 << 20));
    request.topics().add(topic);
    try (WireClient reader = encrypted()) {
      for (int round = 0; round < 3; round++) {
        var response = reader.call(FetchResponseData.class, request, 12);
        ByteBuffer records =
            ((org.apache.kafka.common.record.internal.MemoryRecords)
                    response.responses().get(0).partitions().get(0).records())
                .buffer();
        String text = StandardCharsets.ISO_8859_1.decode(records).toString();
        assertTrue(text.contains(value));
        assertTrue(text.endsWith("last\0"));
      }
    }
  }

  @Test
  public void newConnectionsUseARenewedCertificateAndOpenOnesStay() throws Exception {
    Path file = FILES.newFile().toPath();
    Files.copy(broker.file(), file, java.nio.file.StandardCopyOption.REPLACE_EXISTING);
    start("SSL", "ssl.keystore.location", file.toString());
    WireClient open = encrypted();
    assertEquals("User:ANONYMOUS", whoAmI(open));
    String before = serialNumber(client.context(broker));
    SSLContext renewed = client.context(TestKeys.make(file, "CN=broker", "dns:localhost"));
    assertTrue(file.toFile().setLastModified(System.currentTimeMillis() + 10_000));
    server.secure(settings);
    assertNotEquals(before, serialNumber(renewed));

    for (String[] wrong : new String[][] {{"CN=other", "dns:localhost"}, {"CN=broker", "dns:a"}}) {
      TestKeys.make(file, wrong[0], wrong[1]);
      assertTrue(file.toFile().setLastModified(System.currentTimeMillis() + 20_000));
      Assert.assertThrows(SettingsException.class, () -> server.check(settings));
      server.secure(settings);
      serialNumber(renewed); // is still shown, since the new one has another name
    }
    assertEquals("User:ANONYMOUS", whoAmI(open));
    open.close();
  }

  private String serialNumber(SSLContext context) throws IOException {
    try (SSLSocket socket =
        (SSLSocket)
            context.getSocketFactory().createSocket(address().getAddress(), address().getPort())) {
      return ((java.security.cert.X509Certificate) socket.getSession().getPeerCertificates()[0])
          .getSerialNumber()
          .toString();
    }
  }

  private ServerContext context(Executor handshakes) {
    return ServerContext.of(
        ServerConfigs.of(List.of()),
        new ApiRegistry(Map.of()),
        nowNanos::get,
        new Logins(handshakes, Runnable::run));
  }

  @Test
  public void aClientThatNeverBeginsTlsIsClosedAfterTenSeconds() throws Exception {
    start("SSL");
    EmbeddedChannel silent = new EmbeddedChannel(false, false);
    silent.register();
    silent.freezeTime();
    LoginHandler.on(silent, "IT", server.security("IT"), context(Runnable::run));
    silent.pipeline().fireChannelActive();
    silent.advanceTimeBy(9, TimeUnit.SECONDS);
    silent.runScheduledPendingTasks();
    assertTrue(silent.isOpen());
    silent.advanceTimeBy(1, TimeUnit.SECONDS);
    silent.runScheduledPendingTasks();
    assertFalse(silent.isOpen());
    silent.finishAndReleaseAll();
  }

  /** A flood of new connections must not keep an event loop from clients who are in. */
  @Test
  public void noEventLoopComputesKeys() throws Exception {
    for (String ciphers : LIBRARIES) {
      start("SSL", "ssl.cipher.suites", ciphers);
      Queue<Runnable> tasks = new ArrayDeque<>();
      ServerContext context = context(tasks::add);
      EmbeddedWire wire = EmbeddedWire.encrypted(client.context(broker));
      try (SecureListener listener =
          new SecureListener(settings, false, CompletableFuture.completedFuture(users))) {
        LoginHandler.on(wire.server, "IT", listener, context);
        wire.exchange();
        Future<Channel> handshake = wire.server.pipeline().get(SslHandler.class).handshakeFuture();
        assertFalse(tasks.isEmpty());
        while (!tasks.isEmpty()) {
          assertFalse(handshake.isDone());
          CompletableFuture.runAsync(tasks.remove()).join();
          wire.exchange();
        }
        assertTrue(handshake.isSuccess());
      } finally {
        wire.finish();
        server.close();
      }
    }
  }

  @Test
  public void refusesASecondHandshake() throws Exception {
    for (String ciphers : LIBRARIES) {
      start("SSL", "ssl.enabled.protocols", "TLSv1.2", "ssl.cipher.suites", ciphers);
      try (SSLSocket socket =
          (SSLSocket) client.context(broker).getSocketFactory().createSocket()) {
        socket.connect(address());
        socket.setSoTimeout(30_000);
        socket.startHandshake();
        socket.startHandshake();
        assertEquals(-1, socket.getInputStream().read());
      } catch (SSLException | SocketException e) {
        // Refused or reset: either is what was asked for.
      }
      server.close();
    }
  }

  /** A Java client with a worn key asks for a new one at each record of a response. */
  @Test
  public void aClientMayAskForNewKeysOnceForEachRecordThatItHasRead() throws Exception {
    String all = "TLS_AES_128_GCM_SHA256,TLS_AES_256_GCM_SHA384,TLS_CHACHA20_POLY1305_SHA256";
    for (String ciphers : Arrays.asList(null, all)) {
      start("SSL", "ssl.cipher.suites", ciphers, "ssl.client.auth", "required");
      for (String cipher : all.split(",")) {
        SSLSocket socket = (SSLSocket) client.context(broker).getSocketFactory().createSocket();
        socket.setEnabledCipherSuites(new String[] {cipher});
        try (WireClient ann = new WireClient(address(), frame -> {}, socket)) {
          for (int run : new int[] {1, 30, 31, 200, 100}) {
            for (int i = 0; i < run; i++) {
              whoAmI(ann);
            }
            for (int i = 0; i < run; i++) {
              socket.startHandshake(); // now only sends a request for new keys
            }
            assertEquals("User:CN=ann,OU=shop,O=example", whoAmI(ann));
          }
        }
      }
      server.close();
    }
  }

  /** Each request for new keys takes time, and memory for an answer that nobody reads here. */
  @Test
  public void closesAClientThatOnlyAsksForNewKeys() throws Exception {
    for (String ciphers : Arrays.asList(null, "TLS_AES_128_GCM_SHA256")) {
      start("SSL", "ssl.cipher.suites", ciphers);
      try (SSLSocket socket =
          (SSLSocket) client.context(broker).getSocketFactory().createSocket()) {
        socket.connect(address());
        socket.startHandshake();
        assertEquals("TLSv1.3", socket.getSession().getProtocol());
        Assert.assertThrows(
            IOException.class,
            () -> {
              while (true) {
                socket.startHandshake(); // now only sends a request for new keys
              }
            });
      } catch (SocketException e) {
        // The server's reset can also show when the socket is closed.
      }
      server.close();
    }
  }

  @Test
  public void closesWhoeverSpeaksAnotherProtocol() throws Exception {
    start("SSL");
    try (WireClient plain = plain()) {
      plain.send(new ListGroupsRequestData(), 4);
      plain.awaitClosed();
    }
    server.close();
    start("SASL_PLAINTEXT");
    for (String hello : List.of("\u0016\u0003\u0001\u0002\0", "GET / HTTP/1.1\r\n\r\n")) {
      try (WireClient other = plain()) {
        other.sendRaw(hello.getBytes(StandardCharsets.ISO_8859_1));
        other.awaitClosed();
      }
    }
  }

  // SASL.

  @Test
  public void aPasswordNamesItsClient() throws Exception {
    start("SASL_SSL");
    try (WireClient ann = encrypted()) {
      assertEquals(
          Errors.NONE.code(),
          ann.call(
                  ApiVersionsResponseData.class,
                  new ApiVersionsRequestData()
                      .setClientSoftwareName("test")
                      .setClientSoftwareVersion("1"),
                  3)
              .errorCode());
      assertEquals(Errors.NONE.code(), login(ann, "ann", "apple").errorCode());
      assertEquals("User:ann", whoAmI(ann));
    }
  }

  @Test
  public void aPasswordElsewhereIsLookedUpAgainAndStaysWhenItIsGone() throws Exception {
    Path passwords = FILES.newFile().toPath();
    Files.writeString(passwords, "ann=apple");
    start(
        "SASL_PLAINTEXT",
        "config.providers",
        "file",
        "config.providers.file.class",
        FileConfigProvider.class.getName(),
        "listener.name.it.plain.sasl.jaas.config",
        "org.apache.kafka.common.security.plain.PlainLoginModule required user_ann=\"${file:%s:ann}\";"
            .formatted(passwords));
    try (WireClient ann = plain()) {
      assertEquals(Errors.NONE.code(), login(ann, "ann", "apple").errorCode());
    }
    Files.writeString(passwords, "ann=pear");
    server.reloadCertificates();
    assertEquals(Errors.SASL_AUTHENTICATION_FAILED.code(), refusal("ann", "apple").errorCode());
    Files.delete(passwords);
    server.reloadCertificates();
    try (WireClient ann = plain()) {
      assertEquals(Errors.NONE.code(), login(ann, "ann", "pear").errorCode());
    }
  }

  @Test
  public void aJaasEntryThatCantBeReadIsRefusedWhenItIsSet() throws Exception {
    start("SASL_PLAINTEXT");
    ListenerSecurity wrong =
        new ListenerSettings(broker, trusted)
            .of(
                "SASL_PLAINTEXT",
                "listener.name.it.plain.sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required user_ann=a b;");
    String refusal =
        Assert.assertThrows(SettingsException.class, () -> server.check(wrong)).getMessage();
    assertEquals(
        "Listener IT can't offer SASL mechanism PLAIN: a value in its JAAS entry needs quotes",
        refusal);
  }

  @Test
  public void wrongPasswordsAndUnknownUsersGetTheSameAnswer() throws Exception {
    start("SASL_PLAINTEXT");
    var wrong = refusal("ann", "banana");
    assertEquals(Errors.SASL_AUTHENTICATION_FAILED.code(), wrong.errorCode());
    assertEquals(wrong, refusal("nobody", "banana"));
  }

  @Test
  public void onlyWhoHasLoggedInHearsThatThisIsAnotherBroker() throws Exception {
    start("SASL_PLAINTEXT");
    var request =
        new ApiVersionsRequestData()
            .setClientSoftwareName("test")
            .setClientSoftwareVersion("1")
            .setClusterId("another")
            .setNodeId(2);
    try (WireClient ann = plain()) {
      assertEquals(0, ann.call(ApiVersionsResponseData.class, request, 5).errorCode());
      assertEquals(Errors.NONE.code(), login(ann, "ann", "apple").errorCode());
      assertEquals(
          Errors.REBOOTSTRAP_REQUIRED.code(),
          ann.call(ApiVersionsResponseData.class, request, 5).errorCode());
    }
  }

  private SaslAuthenticateResponseData refusal(String user, String password) throws IOException {
    try (WireClient guesser = plain()) {
      var response = login(guesser, user, password);
      guesser.awaitClosed();
      return response;
    }
  }

  @Test
  public void monitoringSeesLoginsAndTheCertificatesExpiry() throws Exception {
    start("SASL_SSL");
    try (WireClient guesser = encrypted();
        WireClient ann = encrypted()) {
      login(guesser, "stranger", "banana");
      login(ann, "ann", "apple");
    }
    Metrics metrics = new Metrics();
    server.show(metrics);
    Map<String, Double> shown = ShownMetrics.by(metrics::read);
    String prefix = "kafka_server_socket_server_metrics_";
    String listener = "{listener=\"IT\"}";
    assertEquals(1, shown.get(prefix + "successful_authentication_total" + listener), 0);
    assertEquals(1, shown.get(prefix + "failed_authentication_total" + listener), 0);
    assertFalse("names fill memory", shown.toString().contains("stranger"));
    assertEquals(
        broker.certificate().getNotAfter().getTime() / 1000,
        shown.get("milena_certificate_expiry_timestamp_seconds" + listener),
        0);
  }

  @Test
  public void scramUsersAreThoseOfTheClusterAndOthersDoNotShow() throws Exception {
    ScramMechanism mechanism = ScramMechanism.SCRAM_SHA_512;
    ScramCredential credential = new ScramFormatter(mechanism).generateCredential("apple", 4096);
    users.apply(new SecurityEvent.ScramKeysSet("ann", mechanism, ScramKeys.of(credential)));
    start("SASL_PLAINTEXT", "sasl.enabled.mechanisms", mechanism.mechanismName());
    try (WireClient ann = plain();
        WireClient late = plain()) {
      assertEquals(Errors.NONE.code(), scram(ann, "ann", "apple").errorCode());
      users.apply(new SecurityEvent.ScramKeysRemoved("ann", mechanism));
      assertEquals("User:ann", whoAmI(ann)); // until she must log in again
      assertNotEquals(Errors.NONE.code(), scram(late, "ann", "apple").errorCode());
    }
    users.apply(new SecurityEvent.ScramKeysSet("ann", mechanism, ScramKeys.of(credential)));
    for (String user : List.of("ann", "nobody")) {
      try (WireClient guesser = plain()) {
        assertEquals(
            "Authentication failed during authentication due to invalid credentials with SASL"
                + " mechanism SCRAM-SHA-512",
            scram(guesser, user, "pear").errorMessage());
      }
    }
  }

  @Test
  public void anUnknownUserLooksTheSameAfterARestart() throws Exception {
    DecoyScramKeys.random()
        .forEach(
            (mechanism, keys) ->
                users.apply(new SecurityEvent.ScramKeysSet(SecurityImage.NOBODY, mechanism, keys)));
    String before = saltOf("nobody");
    server.close();
    assertEquals(before, saltOf("nobody"));
    server.close();
    assertNotEquals(before, saltOf("somebody"));
  }

  private String saltOf(String user) throws IOException {
    start("SASL_PLAINTEXT", "sasl.enabled.mechanisms", "SCRAM-SHA-512");
    try (WireClient guesser = plain()) {
      guesser.call(
          SaslHandshakeResponseData.class,
          new SaslHandshakeRequestData().setMechanism("SCRAM-SHA-512"),
          1);
      byte[] first = ("n,,n=" + user + ",r=abc").getBytes(StandardCharsets.UTF_8);
      String challenge =
          new String(authenticate(guesser, first).authBytes(), StandardCharsets.UTF_8);
      return challenge.replaceFirst(".*,s=", "");
    }
  }

  /** Logs in with two tokens, as an unknown user does as well. */
  private static SaslAuthenticateResponseData scram(WireClient wire, String user, String password)
      throws Exception {
    String mechanism = "SCRAM-SHA-512";
    SaslClient client =
        new ScramSaslClientFactory()
            .createSaslClient(
                new String[] {mechanism},
                null,
                "kafka",
                "localhost",
                Map.of(),
                callbacks -> {
                  for (Callback each : callbacks) {
                    if (each instanceof NameCallback name) {
                      name.setName(user);
                    } else if (each instanceof PasswordCallback secret) {
                      secret.setPassword(password.toCharArray());
                    }
                  }
                });
    wire.call(
        SaslHandshakeResponseData.class, new SaslHandshakeRequestData().setMechanism(mechanism), 1);
    byte[] first = client.evaluateChallenge(new byte[0]);
    var challenge = authenticate(wire, first);
    assertEquals(Errors.NONE.code(), challenge.errorCode());
    return authenticate(wire, client.evaluateChallenge(challenge.authBytes()));
  }

  private static SaslAuthenticateResponseData authenticate(WireClient wire, byte[] token)
      throws IOException {
    return wire.call(
        SaslAuthenticateResponseData.class,
        new SaslAuthenticateRequestData().setAuthBytes(token),
        2);
  }

  @Test
  public void aLoginExpiresUnlessItIsRenewed() throws Exception {
    start("SASL_PLAINTEXT", "listener.name.it.plain.connections.max.reauth.ms", "2000");
    try (WireClient diligent = plain();
        WireClient lazy = plain()) {
      assertEquals(2000, login(diligent, "ann", "apple").sessionLifetimeMs());
      login(lazy, "ann", "apple");
      for (int i = 0; i < 2; i++) {
        pass(1200);
        assertEquals(2000, login(diligent, "ann", "apple").sessionLifetimeMs());
      }
      assertEquals("User:ann", whoAmI(diligent));
      lazy.send(new ListGroupsRequestData(), 4);
      lazy.awaitClosed();

      pass(1000);
      assertEquals(
          "Cannot change principals during re-authentication from User.ann: User.bob",
          login(diligent, "bob", "banana").errorMessage());
      diligent.awaitClosed();
    }
  }

  @Test
  public void aSessionEndsWithItsToken() throws Exception {
    try (TokenServer issuer = new TokenServer()) {
      start(
          "SASL_PLAINTEXT",
          "sasl.enabled.mechanisms",
          "PLAIN,OAUTHBEARER",
          "sasl.oauthbearer.jwks.endpoint.url",
          issuer.keysUrl(),
          "sasl.oauthbearer.expected.audience",
          TokenServer.AUDIENCE,
          "sasl.oauthbearer.expected.issuer",
          TokenServer.ISSUER,
          "listener.name.it.oauthbearer.sasl.jaas.config",
          "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;",
          "connections.max.reauth.ms",
          "3600000");
      try (WireClient diligent = plain();
          WireClient lazy = plain()) {
        loginWithToken(diligent, issuer);
        loginWithToken(lazy, issuer);
        pass(400_000);
        loginWithToken(diligent, issuer);
        pass(300_000);
        assertEquals("User:ann", whoAmI(diligent));
        lazy.send(new ListGroupsRequestData(), 4);
        lazy.awaitClosed();
      }
    }
  }

  private static void loginWithToken(WireClient wire, TokenServer issuer) throws IOException {
    wire.call(
        SaslHandshakeResponseData.class,
        new SaslHandshakeRequestData().setMechanism("OAUTHBEARER"),
        1);
    byte[] message =
        ("n,,\u0001auth=Bearer " + issuer.token("ann", 600) + "\u0001\u0001")
            .getBytes(StandardCharsets.UTF_8);
    long lifetimeMs = authenticate(wire, message).sessionLifetimeMs();
    assertTrue(lifetimeMs + " ms", lifetimeMs > 0 && lifetimeMs <= 600_000);
  }

  private void pass(long ms) {
    nowNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(ms));
  }

  @Test
  public void servesClientsWhoseTokensHaveNoHeaders() throws Exception {
    start("SASL_PLAINTEXT");
    try (WireClient old = plain()) {
      old.call(
          SaslHandshakeResponseData.class, new SaslHandshakeRequestData().setMechanism("PLAIN"), 0);
      byte[] token = token("bob", "banana");
      old.sendRaw(ByteBuffer.allocate(4 + token.length).putInt(token.length).put(token).array());
      assertEquals(0, old.receiveFrame().remaining());
      assertEquals("User:bob", whoAmI(old));
    }
  }

  @Test
  public void closesStrangersWhoSendAnythingButALogin() throws Exception {
    start("SASL_PLAINTEXT");
    try (WireClient hasty = plain()) {
      hasty.send(new ListGroupsRequestData(), 4);
      hasty.awaitClosed();
    }
    try (WireClient talkative = plain()) {
      talkative.sendRaw(ByteBuffer.allocate(4).putInt((64 << 10) + 1).array());
      talkative.awaitClosed();
    }
  }

  @Test
  public void aClientThatNeedNotLogInAgainIsToldSo() throws Exception {
    start("SASL_PLAINTEXT");
    try (WireClient ann = plain()) {
      login(ann, "ann", "apple");
      assertEquals(
          Errors.ILLEGAL_SASL_STATE.code(),
          ann.call(
                  SaslHandshakeResponseData.class,
                  new SaslHandshakeRequestData().setMechanism("PLAIN"),
                  1)
              .errorCode());
      assertEquals("User:ann", whoAmI(ann));
    }
  }

  private static SaslAuthenticateResponseData login(WireClient wire, String user, String password)
      throws IOException {
    var mechanisms =
        wire.call(
            SaslHandshakeResponseData.class,
            new SaslHandshakeRequestData().setMechanism("PLAIN"),
            1);
    assertEquals(List.of("PLAIN"), mechanisms.mechanisms());
    return authenticate(wire, token(user, password));
  }

  private static byte[] token(String user, String password) {
    return ("\0" + user + "\0" + password).getBytes(StandardCharsets.UTF_8);
  }

  private static String whoAmI(WireClient wire) throws IOException {
    return wire.call(ListGroupsResponseData.class, new ListGroupsRequestData(), 4)
        .groups()
        .get(0)
        .groupId();
  }

  /** Answers ListGroups with the name of its client. */
  private static final class WhoAmI implements ApiHandler<ListGroupsRequestData> {
    @Override
    public CompletionStage<ListGroupsResponseData> handle(
        RequestContext context, ListGroupsRequestData request) {
      ListGroupsResponseData response = new ListGroupsResponseData();
      response
          .groups()
          .add(new ListGroupsResponseData.ListedGroup().setGroupId(context.principal().toString()));
      return CompletableFuture.completedFuture(response);
    }
  }
}
