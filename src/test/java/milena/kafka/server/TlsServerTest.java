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
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import milena.broker.partition.FilePartition;
import milena.common.config.SettingsException;
import milena.kafka.authentication.SecureListener;
import milena.kafka.server.wire.ChunkedFileWriter;
import milena.metadata.SecurityEvent;
import milena.testing.TestKeys;
import milena.testing.WireClient;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.Assert;
import org.junit.Test;

/** Tests TLS over real sockets. */
public class TlsServerTest extends SecureServerFixture {
  /** Ciphers for the native library, and for Java's TLS, which is used if any are set. */
  private static final String[] LIBRARIES = {null, "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"};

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

  /** Kafka 4.4 names this client annshop,O=example. */
  @Test
  public void aClientWhoseNameHasChangedEscapesNoDenial() throws Exception {
    start(
        "SSL",
        "ssl.client.auth",
        "required",
        "ssl.principal.mapping.rules",
        "RULE:CN=(.*?),OU=(.*?)/$1/");
    users.apply(new SecurityEvent.AclCreated(denial("User:eve")));
    try (WireClient ann = encrypted()) {
      assertEquals("User:ann", whoAmI(ann));
    }
    AclBinding ofFormerName = denial("User:annshop,O=example");
    users.apply(new SecurityEvent.AclCreated(ofFormerName));
    Assert.assertThrows(
        IOException.class,
        () -> {
          try (WireClient ann = encrypted()) {
            whoAmI(ann);
          }
        });
    users.apply(new SecurityEvent.AclDeleted(ofFormerName));
    try (WireClient ann = encrypted()) {
      assertEquals("User:ann", whoAmI(ann));
    }
  }

  private static AclBinding denial(String principal) {
    return new AclBinding(
        new ResourcePattern(ResourceType.TOPIC, "cards", PatternType.LITERAL),
        new AccessControlEntry(principal, "*", AclOperation.READ, AclPermissionType.DENY));
  }

  /** Python's asyncio waits for the broker's end after its own close_notify. */
  @Test
  public void closeNotifyClosesTheConnectionWithBothEnginesAndVersions() throws Exception {
    for (String clientAuth : List.of("none", "required")) {
      for (String version : List.of("TLSv1.2", "TLSv1.3")) {
        if (server != null) {
          server.close();
        }
        start("SSL", "ssl.client.auth", clientAuth);
        try (Socket tcp =
            new Socket(address().getAddress(), address().getPort()) {
              @Override
              public void shutdownOutput() {} // only TLS ends
            }) {
          tcp.setSoTimeout(10_000);
          SSLSocket tls =
              (SSLSocket)
                  client
                      .context(broker)
                      .getSocketFactory()
                      .createSocket(tcp, "localhost", 0, false);
          tls.setEnabledProtocols(new String[] {version});
          tls.getOutputStream().write(WireClient.frame(new ListGroupsRequestData(), 4, 1));
          assertEquals(0, tls.getInputStream().read());
          tls.shutdownOutput();
          tcp.getInputStream().readAllBytes();
          assertEquals(-1, tcp.getInputStream().read());
        }
      }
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
  public void rejectsASecondHandshake() throws Exception {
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
  public void closesAConnectionWithAnotherProtocol() throws Exception {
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
}
