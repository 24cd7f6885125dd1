package milena.kafka.interbroker;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLException;
import milena.common.config.ListenerSecurity;
import milena.kafka.api.ApiRegistry;
import milena.kafka.api.ImageBox;
import milena.kafka.api.data.LocalTopics;
import milena.kafka.authentication.ListenerSettings;
import milena.kafka.authentication.SecureListener;
import milena.kafka.server.EventLoops;
import milena.kafka.server.KafkaServer;
import milena.kafka.server.SaslRenewalHandler;
import milena.kafka.server.ServerConfig;
import milena.kafka.server.ServerConfigs;
import milena.metadata.BrokerImage.Endpoint;
import milena.metrics.Metrics;
import milena.testing.ShownMetrics;
import milena.testing.TestKerberos;
import milena.testing.TestKeys;
import milena.testing.TokenServer;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.After;
import org.junit.Assert;
import org.junit.BeforeClass;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Brokers that fetch from one another over TLS and SASL. */
public class SecureConnectionTest extends JUnitSuite {
  @ClassRule public static final TemporaryFolder FILES = new TemporaryFolder();

  private static ListenerSettings settings;

  private final LocalTopics topics = new LocalTopics();
  private final AtomicInteger reads = new AtomicInteger();
  private KafkaServer server;
  private BrokerConnections connections;

  @BeforeClass
  public static void makeKeys() {
    Path directory = FILES.getRoot().toPath();
    TestKeys keys = TestKeys.make(directory.resolve("broker.p12"), "CN=broker", "ip:127.0.0.1");
    settings = new ListenerSettings(keys, TestKeys.trust(directory.resolve("trusted.p12"), keys));
  }

  @After
  public void stop() {
    connections.close();
    server.close();
    topics.close();
  }

  /** Serves one listener, to which brokers connect by the settings of another. */
  private void start(ListenerSecurity serves, ListenerSecurity connects) throws IOException {
    topics.topic("t", 1);
    server =
        KafkaServer.bind(
            ServerConfigs.of(
                List.of(new ServerConfig.Listener("IT", "127.0.0.1", 0, listener(serves)))));
    server.serve(
        new ApiRegistry(
            Map.of(
                ApiKeys.SASL_HANDSHAKE,
                new SaslRenewalHandler(),
                ApiKeys.SASL_AUTHENTICATE,
                new SaslRenewalHandler(),
                ApiKeys.FETCH,
                topics.fetchHandler(1))));
    SecureListener own = listener(connects);
    connections = new BrokerConnections(1, 10_000, 10_000, -1, own::client);
  }

  private static SecureListener listener(ListenerSecurity security) {
    return new SecureListener(security, true, CompletableFuture.completedFuture(new ImageBox()));
  }

  /** Serves a listener to which brokers connect by the same settings, and fetches from it. */
  private void fetchBy(ListenerSecurity security) throws Exception {
    start(security, security);
    topics.host("t", 0).append("hello");
    assertTrue(fetch(connection("localhost")).records().sizeInBytes() > 0);
  }

  private PartitionData fetch(BrokerConnection connection) throws Exception {
    FetchTopic topic =
        new FetchTopic().setTopicId(topics.partitions().images().current().topic("t").id());
    topic.partitions().add(new FetchPartition().setPartition(0).setPartitionMaxBytes(1 << 20));
    FetchRequestData request = new FetchRequestData().setMinBytes(1).setTopics(List.of(topic));
    var response =
        connection
            .fetch(request, reads::incrementAndGet)
            .toCompletableFuture()
            .get(10, TimeUnit.SECONDS);
    return response.response().responses().get(0).partitions().get(0);
  }

  private BrokerConnection connection(String host) {
    return connections.connect(endpoint(host));
  }

  private Endpoint endpoint(String host) {
    return new Endpoint(host, server.addresses().get("IT").getPort(), "IT");
  }

  @Test
  public void aBrokerLogsInWithItsOwnUser() throws Exception {
    for (String protocol : List.of("SASL_SSL", "SASL_PLAINTEXT")) {
      ListenerSecurity security = settings.of(protocol);
      start(security, security);
      var partition = topics.host("t", 0);
      partition.append("x".repeat(200_000));
      BrokerConnection connection = connection("127.0.0.1");
      assertTrue(fetch(connection).records().sizeInBytes() > 200_000);
      stop();
    }
  }

  @Test
  public void onlyTheBytesOfAFetchResponseAreProgress() throws Exception {
    start(settings.of("SASL_PLAINTEXT"), settings.of("SASL_PLAINTEXT"));
    topics.host("t", 0);
    fetch(connection("127.0.0.1"));
    assertEquals(1, reads.get());
  }

  @Test
  public void aBrokerLogsInWithATokenOfALoginService() throws Exception {
    try (TokenServer issuer = new TokenServer()) {
      fetchBy(
          settings.of(
              "SASL_PLAINTEXT",
              "sasl.enabled.mechanisms",
              "OAUTHBEARER",
              "sasl.mechanism.inter.broker.protocol",
              "OAUTHBEARER",
              "listener.name.it.oauthbearer.sasl.jaas.config",
              "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required"
                  + " clientId=\"broker\" clientSecret=\"hush\";",
              "sasl.oauthbearer.token.endpoint.url",
              issuer.tokenUrl(),
              "sasl.oauthbearer.jwks.endpoint.url",
              issuer.keysUrl(),
              "sasl.oauthbearer.expected.audience",
              TokenServer.AUDIENCE,
              "sasl.oauthbearer.expected.issuer",
              TokenServer.ISSUER));
    }
  }

  @Test
  public void aBrokerLogsInWithItsKerberosTicket() throws Exception {
    try (TestKerberos kerberos = new TestKerberos(FILES.newFolder().toPath())) {
      fetchBy(
          settings.of(
              "SASL_PLAINTEXT",
              "sasl.enabled.mechanisms",
              "GSSAPI",
              "sasl.mechanism.inter.broker.protocol",
              "GSSAPI",
              "sasl.kerberos.service.name",
              "kafka",
              "listener.name.it.gssapi.sasl.jaas.config",
              kerberos.jaas("kafka/localhost")));
    }
  }

  @Test
  public void aBrokerWithAWrongPasswordIsToldSo() throws Exception {
    start(
        settings.of("SASL_PLAINTEXT"),
        settings.of(
            "SASL_PLAINTEXT",
            "listener.name.it.plain.sasl.jaas.config",
            "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"ann\""
                + " password=\"pear\";"));
    Throwable failure =
        Assert.assertThrows(ExecutionException.class, () -> fetch(connection("127.0.0.1")));
    assertEquals(SaslAuthenticationException.class, failure.getCause().getClass());
  }

  /** Followers append on the event loops of these connections. */
  @Test
  public void noEventLoopComputesKeys() throws Exception {
    start(settings.of("SSL"), settings.of("SSL"));
    topics.host("t", 0);
    AtomicInteger steps = new AtomicInteger();
    EventLoopGroup group = EventLoops.group(1, "it");
    try (SecureListener own = listener(settings.of("SSL"))) {
      fetch(
          new BrokerConnection(
              new Bootstrap().group(group).channel(EventLoops.channel()),
              endpoint("127.0.0.1"),
              "it",
              10_000,
              own.client(),
              step -> {
                steps.incrementAndGet();
                ForkJoinPool.commonPool().execute(step);
              }));
      assertTrue(steps.get() > 0);
    } finally {
      group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
  }

  /** A fetcher reconnects whenever it gets another partition. */
  @Test
  public void aConnectionThatIsClosedDuringItsHandshakeIsNoFailedAuthentication() throws Exception {
    start(settings.of("SSL"), settings.of("SSL"));
    topics.host("t", 0);
    fetch(connection("127.0.0.1"));
    for (int ageMicros = 0; ageMicros < 20_000; ageMicros += 200) {
      BrokerConnection connection = connection("127.0.0.1");
      LockSupport.parkNanos(TimeUnit.MICROSECONDS.toNanos(ageMicros));
      connection.close();
    }
    fetch(connection("127.0.0.1"));
    Metrics metrics = new Metrics();
    server.show(metrics);
    String failures =
        "kafka_server_socket_server_metrics_failed_authentication_total{listener=\"IT\"}";
    assertEquals(0, ShownMetrics.by(metrics::read).get(failures), 0);
  }

  @Test
  public void aCertificateMustNameTheHost() throws Exception {
    start(settings.of("SSL"), settings.of("SSL"));
    topics.host("t", 0);
    fetch(connection("127.0.0.1"));
    Throwable failure =
        Assert.assertThrows(ExecutionException.class, () -> fetch(connection("localhost")));
    assertTrue(failure.toString(), failure.getCause() instanceof SSLException);
  }
}
