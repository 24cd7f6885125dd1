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
