package milena.kafka.server;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNotNull;
import static org.junit.Assert.assertNull;
import static org.junit.Assert.assertSame;
import static org.junit.Assert.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import milena.common.config.ThrottleConfig.Windows;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.ApiRegistry;
import milena.kafka.api.RequestContext;
import milena.kafka.server.limits.DescriptorReserve;
import milena.kafka.server.limits.Throttling;
import milena.quota.ConnectionRates;
import milena.quota.Quotas;
import milena.quota.RequestQuota;
import milena.testing.ShownMetrics;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.junit.After;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** What quotas do to a connection. */
public class ThrottlingTest extends JUnitSuite {
  private static final int PRODUCE = 12;
  private static final int FETCH = 12;

  private final AtomicLong nowNanos = new AtomicLong();
  private final Responding produce = new Responding(ProduceResponseData::new);
  private final Responding fetch = new Responding(FetchResponseData::new);
  private final ServerContext server =
      ServerContext.of(
          new ServerConfigs(List.of())
              .requests(1_000, 1_000, 5)
              .quotaWindows(new Windows(2, 1))
              .build(),
          new ApiRegistry(Map.of(ApiKeys.PRODUCE, produce, ApiKeys.FETCH, fetch)),
          nowNanos::get);
  private final EmbeddedChannel channel = new EmbeddedChannel(false, false);

  public ThrottlingTest() throws Exception {
    channel.register();
    channel.freezeTime();
    ClientConnection.on(channel, "PLAINTEXT", server);
    channel.pipeline().fireChannelActive();
  }

  @After
  public void close() {
    channel.finishAndReleaseAll();
  }

  private void limit(String... quotas) {
    server.quotas().change(Quotas.of(quotas));
  }

  /** Sends a request; returns the pause that its response demands. */
  private int pauseAfterProduce() {
    ByteBuf frame = Frames.request(ApiKeys.PRODUCE, PRODUCE, 1, new ProduceRequestData());
    channel.writeInbound(frame);
    ByteBuf out = channel.readOutbound();
    int pauseMs =
        Frames.respond(out, ApiKeys.PRODUCE, PRODUCE, new ProduceResponseData())
            .message()
            .throttleTimeMs();
    out.release();
    return pauseMs;
  }

  private void pass(long ms) {
    pass(channel, ms);
  }

  private void pass(EmbeddedChannel on, long ms) {
    nowNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(ms));
    on.advanceTimeBy(ms, TimeUnit.MILLISECONDS);
    on.runScheduledPendingTasks();
    on.runPendingTasks();
  }

  private EmbeddedChannel listener() {
    EmbeddedChannel listener =
        new EmbeddedChannel(new Acceptor(server, "PLAINTEXT", DescriptorReserve.forClients()));
    listener.freezeTime();
    return listener;
  }

  /** A connection that has just been accepted. */
  private static EmbeddedChannel accepted() {
    return new EmbeddedChannel() {
      @Override
      protected SocketAddress remoteAddress0() {
        return new InetSocketAddress("127.0.0.1", 50_000);
      }
    };
  }

  @Test
  public void respondsAtOnceAndThenReadsNothingUntilThePauseIsOver() {
    limit("user=ANONYMOUS producer_byte_rate=1");
    int pauseMs = pauseAfterProduce();
    assertTrue(pauseMs > 1);
    assertFalse(channel.config().isAutoRead());
    pass(pauseMs - 1);
    assertFalse(channel.config().isAutoRead());
    pass(1);
    assertTrue(channel.config().isAutoRead());
  }

  @Test
  public void metricsNameTheClientsThatPause() {
    limit("user=ANONYMOUS producer_byte_rate=10");
    int pauseMs = pauseAfterProduce();
    assertTrue("paused for " + pauseMs, pauseMs > 0);
    Map<String, Double> shown = ShownMetrics.by(new QuotaGauges(server));
    String ofUser = "{resource=\"Produce\",user=\"ANONYMOUS\",clientId=\"\"}";
    assertEquals(pauseMs, shown.get("kafka_server_quota_throttle_time" + ofUser), 0);
    assertTrue(shown.toString(), shown.get("kafka_server_quota_byte_rate" + ofUser) > 10);
  }

  @Test
  public void aProducerThatWantsNoResponsePausesToo() {
    limit("client-id=* producer_byte_rate=1");
    produce.responses = false;
    channel.writeInbound(Frames.request(ApiKeys.PRODUCE, PRODUCE, 1, new ProduceRequestData()));
    assertNull(channel.readOutbound());
    assertFalse(channel.config().isAutoRead());
  }

  @Test
  public void theTimeOfARequestCounts() {
    limit("user=* request_percentage=0.0000001");
    assertEquals("one window at most", 1_000, pauseAfterProduce());
    assertFalse(channel.config().isAutoRead());
  }

  @Test
  public void othersAreNotThrottled() {
    limit("user=ann producer_byte_rate=1 request_percentage=0.0000001");
    assertEquals(0, pauseAfterProduce());
    assertTrue(channel.config().isAutoRead());
  }

  @Test
  public void brokersHaveNoQuota() {
    limit("user=* consumer_byte_rate=1 request_percentage=0.0000001");
    channel.writeInbound(
        Frames.request(ApiKeys.FETCH, FETCH, 1, new FetchRequestData().setReplicaId(2)));
    assertSame(RequestQuota.NONE, fetch.last.quota());
    assertTrue(channel.config().isAutoRead());
    channel.writeInbound(Frames.request(ApiKeys.FETCH, FETCH, 1, new FetchRequestData()));
    assertFalse(channel.config().isAutoRead());
  }

  @Test
  public void newConnectionsWaitForTheirSecond() {
    server.rates().change(new ConnectionRates.Limits(1, "", Map.of()));
    EmbeddedChannel listener = listener();
    listener.writeInbound(accepted(), accepted());
    assertNotNull(listener.readInbound());
    assertNull(listener.readInbound());
    assertFalse("the next ones wait in the listen queue", listener.config().isAutoRead());
    pass(listener, 1_000);
    pass(listener, 1_000);
    assertNotNull(listener.readInbound());
    assertTrue(listener.config().isAutoRead());
    pass(listener, 2_000);
    Map<String, Double> shown =
        ShownMetrics.by(samples -> server.blocked().show(samples, server.nowMs()));
    String share = "kafka_network_acceptor_acceptorblocked_percent{listener=\"PLAINTEXT\"}";
    assertEquals("two of four seconds", 0.5, shown.get(share), 0);
  }

  @Test
  public void aConnectionIsClosedWhenItsAddressHasOpenedTooMany() {
    server.rates().change(Quotas.of("ip=* connection_creation_rate=1"));
    EmbeddedChannel listener = listener();
    EmbeddedChannel second = accepted();
    listener.writeInbound(accepted(), second);
    assertNotNull(listener.readInbound());
    assertNull("it isn't served", listener.readInbound());
    assertTrue("nor told at once", second.isOpen());
    pass(listener, 1_000);
    assertFalse(second.isOpen());
  }

  @Test
  public void everyResponseCanBeSentWithAPause() {
    for (ApiKeys api : ApiKeys.brokerApis()) {
      for (short version : api.allVersions()) {
        ApiMessage response = api.messageType.newResponse();
        Throttling.tell(response, 7);
        response.size(new ObjectSerializationCache(), version);
      }
    }
  }

  /** Answers every request at once. */
  private static final class Responding implements ApiHandler<ApiMessage> {
    private final Supplier<ApiMessage> response;
    boolean responses = true;
    RequestContext last;

    Responding(Supplier<ApiMessage> response) {
      this.response = response;
    }

    @Override
    public CompletionStage<ApiMessage> handle(RequestContext context, ApiMessage request) {
      last = context;
      return CompletableFuture.completedFuture(responses ? response.get() : null);
    }
  }
}
