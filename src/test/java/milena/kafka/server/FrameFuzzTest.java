package milena.kafka.server;

import static milena.kafka.server.Frames.request;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNull;
import static org.junit.Assert.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import milena.broker.partition.FilePartition;
import milena.broker.partition.PartitionReplica.Append;
import milena.broker.partition.PartitionReplica.AppendResult;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.ApiRegistry;
import milena.kafka.api.ImageBox;
import milena.kafka.api.ServedFeatures;
import milena.kafka.api.data.DescribeProducersHandler;
import milena.kafka.api.data.ListOffsetsHandler;
import milena.kafka.api.data.LocalPartitions;
import milena.kafka.api.data.LocalTopics;
import milena.kafka.api.data.OffsetForLeaderEpochHandler;
import milena.kafka.api.data.ProduceCheck;
import milena.kafka.api.data.ProduceHandler;
import milena.kafka.authentication.ListenerSettings;
import milena.kafka.authentication.SecureListener;
import milena.kafka.server.limits.Logins;
import milena.metadata.ClusterImage;
import milena.testing.Cases;
import milena.testing.CombinedNode;
import milena.testing.SeedRule;
import milena.testing.TestKeys;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.After;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;
import org.slf4j.LoggerFactory;

/**
 * Sends valid, damaged and random frames in random pieces. The server must not fail, and must
 * release every buffer, slice and watcher.
 */
public class FrameFuzzTest extends JUnitSuite {
  private static final int CONNECTIONS = 400;
  private static final int FRAMES_MAX = 20;

  @Rule public final TemporaryFolder files = new TemporaryFolder();
  @Rule public final SeedRule seeds = new SeedRule();

  private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
  private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
  private final LocalTopics topics = new LocalTopics();
  private final Random random = seeds.random();
  private final RandomFrames frames = new RandomFrames(random);
  private FilePartition partition;
  private ServerContext server;

  @Before
  public void listen() {
    logged.start();
    root.addAppender(logged);
    topics.topic("t", 2);
    partition = topics.host("t", 0);
    for (int i = 0; i < 20; i++) {
      partition.append("some value " + i);
    }
    LocalPartitions partitions = topics.partitions();
    ListOffsetsHandler listOffsets = new ListOffsetsHandler(partitions, Runnable::run);
    Map<ApiKeys, ApiHandler<?>> handlers =
        Map.of(
            ApiKeys.PRODUCE,
            new ProduceHandler(
                partitions,
                1,
                (id, producer, requested, mode) ->
                    CompletableFuture.completedFuture(
                        requested.stream()
                            .collect(
                                Collectors.toMap(each -> each, each -> Errors.INVALID_TXN_STATE))),
                CombinedNode.config().transactions(),
                ProduceCheck.NONE),
            ApiKeys.FETCH,
            topics.fetchHandler(5),
            ApiKeys.LIST_OFFSETS,
            listOffsets,
            ApiKeys.OFFSET_FOR_LEADER_EPOCH,
            new OffsetForLeaderEpochHandler(partitions),
            ApiKeys.DESCRIBE_PRODUCERS,
            new DescribeProducersHandler(partitions));
    server =
        ServerContext.of(
            new ServerConfigs(List.of()).requests(100_000, 5000, 10).build(),
            new ApiRegistry(handlers)
                .withApiVersions(() -> ServedFeatures.of(ClusterImage.EMPTY.withLastSequence(1))),
            System::nanoTime,
            new Logins(Runnable::run, Runnable::run));
  }

  @After
  public void close() {
    root.detachAppender(logged);
    topics.close();
  }

  @Test
  public void noFrameHarmsTheServer() {
    int survived = 0;
    for (int i = 0; i < CONNECTIONS; i++) {
      EmbeddedWire wire = EmbeddedWire.plain();
      ClientConnection.on(wire.server, "PLAINTEXT", server);
      wire.server.pipeline().fireChannelActive();
      survived += survives(wire) ? 1 : 0;
    }
    assertTrue("Nearly every connection was closed: " + survived, survived > CONNECTIONS / 20);
    assertTrue("Hardly any was closed: " + survived, survived < CONNECTIONS);
    assertUnharmed();
  }

  @Test
  public void noFrameHarmsASecuredPort() {
    Path directory = files.getRoot().toPath();
    TestKeys keys = TestKeys.make(directory.resolve("broker.p12"), "CN=broker", "dns:localhost");
    ListenerSettings settings =
        new ListenerSettings(keys, TestKeys.trust(directory.resolve("trusted.p12"), keys));
    for (String protocol : List.of("SSL", "SASL_PLAINTEXT", "SASL_SSL")) {
      SecureListener listener =
          new SecureListener(
              settings.of(protocol), false, CompletableFuture.completedFuture(new ImageBox()));
      for (int i = 0; i < Cases.of(CONNECTIONS / 4); i++) {
        EmbeddedWire wire =
            listener.tls() == null
                ? EmbeddedWire.plain()
                : EmbeddedWire.encrypted(keys.context(keys));
        LoginHandler.on(wire.server, "IT", listener, server);
        wire.server.pipeline().fireChannelActive();
        wire.exchange();
        if (listener.usesSasl() && random.nextBoolean()) {
          wire.send(
              request(
                  ApiKeys.SASL_HANDSHAKE,
                  1,
                  0,
                  new SaslHandshakeRequestData().setMechanism("PLAIN")));
          byte[] token = "\0ann\0apple".getBytes(StandardCharsets.UTF_8);
          wire.send(
              request(
                  ApiKeys.SASL_AUTHENTICATE,
                  2,
                  1,
                  new SaslAuthenticateRequestData().setAuthBytes(token)));
          assertNull("ann has logged in", wire.server.pipeline().get(LoginHandler.class));
        }
        survives(wire);
      }
    }
    assertTrue(server.logins().hold(Logins.BYTES_MAX));
    assertUnharmed();
  }

  private void assertUnharmed() {
    assertEquals(0, server.budget().takenBytes());
    assertEquals(0, partition.openSlices.get());
    assertEquals(0, partition.watchers.size());
    for (ILoggingEvent event : logged.list) {
      assertTrue(event.getFormattedMessage(), event.getLevel() != Level.ERROR);
    }
  }

  /** Sends frames and ends the connection; tells whether the server had left it open. */
  private boolean survives(EmbeddedWire wire) {
    boolean onlyGood = random.nextInt(4) == 0;
    int count = 1 + random.nextInt(FRAMES_MAX);
    for (int i = 0; i < count && wire.isOpen(); i++) {
      ByteBuf frame = frames.good(i);
      if (!onlyGood && random.nextInt(3) == 0) {
        frame = frames.damaged(frame);
      }
      while (frame.isReadable() && wire.isOpen()) {
        int piece =
            random.nextBoolean()
                ? frame.readableBytes()
                : 1 + random.nextInt(frame.readableBytes());
        wire.send(frame.readBytes(piece), onlyGood ? bytes -> bytes : this::disturbed);
      }
      frame.release();
      if (random.nextBoolean()) {
        responseAppends();
      }
      wire.exchange();
    }
    boolean survives = wire.isOpen();
    if (random.nextBoolean()) {
      responseAppends();
    }
    wire.server.close();
    while (partition.inbox.hasMessages()) { // each answer lets the requests behind it begin
      responseAppends();
      wire.exchange();
    }
    wire.finish();
    return survives;
  }

  /** Now and then flips a bit of what is on the wire, which TLS notices. */
  private ByteBuf disturbed(ByteBuf bytes) {
    if (random.nextInt(50) == 0) {
      int index = bytes.readerIndex() + random.nextInt(bytes.readableBytes());
      bytes.setByte(index, bytes.getByte(index) ^ 1);
    }
    return bytes;
  }

  private void responseAppends() {
    while (partition.inbox.hasMessages()) {
      Append append = (Append) partition.inbox.receiveMessage();
      append.listener().released();
      append
          .listener()
          .completed(
              random.nextInt(5) == 0
                  ? AppendResult.rejected(Errors.CORRUPT_MESSAGE, "bad", 0)
                  : new AppendResult(Errors.NONE, null, 7, -1, 0, List.of()));
    }
  }
}
