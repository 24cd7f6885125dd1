package milena.kafka.server;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import milena.common.config.ListenerSecurity;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.ApiRegistry;
import milena.kafka.api.ImageBox;
import milena.kafka.api.NodeIdentityCheck;
import milena.kafka.api.RequestContext;
import milena.kafka.api.ServedFeatures;
import milena.kafka.api.data.LocalTopics;
import milena.kafka.authentication.ListenerSettings;
import milena.kafka.authentication.SecureListener;
import milena.kafka.server.limits.Logins;
import milena.metadata.ClusterImage;
import milena.testing.TestKeys;
import milena.testing.WireClient;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.After;
import org.junit.BeforeClass;
import org.junit.ClassRule;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Provides a server with one secured listener on a real socket. */
public abstract class SecureServerFixture extends JUnitSuite {
  @ClassRule public static final TemporaryFolder FILES = new TemporaryFolder();

  static TestKeys broker;
  static TestKeys client;
  static Path trusted;

  final LocalTopics topics = new LocalTopics();
  final ImageBox users = new ImageBox();
  final AtomicLong nowNanos = new AtomicLong();
  KafkaServer server;
  ListenerSecurity settings;

  @BeforeClass
  public static void makeKeys() {
    Path directory = FILES.getRoot().toPath();
    broker = TestKeys.make(directory.resolve("broker.p12"), "CN=broker", "dns:localhost");
    client = TestKeys.make(directory.resolve("client.p12"), "CN=ann,OU=shop,O=example");
    trusted = TestKeys.trust(directory.resolve("trusted.p12"), broker, client);
  }

  @After
  public void stop() {
    server.close();
    topics.close();
  }

  /** Starts a server with one listener; {@code others} are names and values in turn. */
  void start(String protocol, String... others) throws IOException {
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

  InetSocketAddress address() {
    return server.addresses().get("IT");
  }

  WireClient plain() throws IOException {
    return new WireClient(address());
  }

  WireClient encrypted() throws IOException {
    return new WireClient(address(), client.context(broker).getSocketFactory());
  }

  ServerContext context(Executor handshakes) {
    return ServerContext.of(
        ServerConfigs.of(List.of()),
        new ApiRegistry(Map.of()),
        nowNanos::get,
        new Logins(handshakes, Runnable::run));
  }

  static String whoAmI(WireClient wire) throws IOException {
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
