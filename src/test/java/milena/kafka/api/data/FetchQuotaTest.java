package milena.kafka.api.data;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNotEquals;
import static org.junit.Assert.assertTrue;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import milena.broker.partition.FilePartition;
import milena.common.config.ThrottleConfig.Windows;
import milena.kafka.api.RequestContext;
import milena.kafka.api.RequestContexts;
import milena.quota.ClientQuotas;
import milena.quota.Quotas;
import milena.quota.RequestQuota;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.After;
import org.junit.Before;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** What a consumer gets that has a quota: one batch or two in ten seconds. */
public class FetchQuotaTest extends JUnitSuite {
  private static final int ONE_BATCH = 69;
  private static final String[] QUOTA = {"user=ANONYMOUS consumer_byte_rate=10"};

  private final EmbeddedChannel loop = new EmbeddedChannel();
  private final LocalTopics topics = new LocalTopics();
  private final ClientQuotas quotas = new ClientQuotas(new Windows(11, 1));
  private final FetchHandler handler = topics.fetchHandler(1);
  private FilePartition partition;
  private RequestQuota quota;

  @Before
  public void fill() {
    topics.topic("t", 1);
    partition = topics.host("t", 0);
    partition.append("a").append("b").append("c").append("d");
    quotas.change(Quotas.of(QUOTA));
  }

  @After
  public void nothingStaysOpen() {
    assertEquals(0, partition.openSlices.get());
    topics.close();
    loop.finish();
  }

  /** Fetches from an offset; returns the session and how many bytes of records came. */
  private Fetched fetch(int session, int epoch, long offset) {
    quota = quotas.of(KafkaPrincipal.ANONYMOUS, "shop");
    RequestContext context =
        RequestContexts.withQuota(RequestContexts.version(12, loop.eventLoop()), quota);
    FetchPartition position =
        new FetchPartition().setPartition(0).setFetchOffset(offset).setPartitionMaxBytes(1 << 20);
    FetchRequestData request =
        new FetchRequestData().setMinBytes(1).setSessionId(session).setSessionEpoch(epoch);
    request.topics().add(new FetchTopic().setTopic("t").setPartitions(List.of(position)));
    try (FetchResult response =
        (FetchResult) handler.handle(context, request).toCompletableFuture().join()) {
      assertEquals(0, response.errorCode());
      return new Fetched(
          response.sessionId(),
          response.responses().stream()
              .flatMap(topic -> topic.partitions().stream())
              .mapToInt(part -> part.records().sizeInBytes())
              .sum());
    }
  }

  private record Fetched(int session, int bytes) {}

  @Test
  public void aConsumerAtItsLimitGetsNothingAndLosesNothing() {
    Fetched first = fetch(0, 0, 0);
    assertEquals("cut to what is left of the quota", ONE_BATCH, first.bytes());
    assertEquals("a whole batch", ONE_BATCH, fetch(first.session(), 1, 1).bytes());
    assertEquals("at the limit", 0, fetch(first.session(), 2, 2).bytes());
    assertTrue(quota.pauseMs() > 0);

    quotas.change(Quotas.of());
    assertEquals("the rest", 2 * ONE_BATCH, fetch(first.session(), 3, 2).bytes());
  }

  @Test
  public void aSessionBeginsWithItsFirstRecords() {
    fetch(0, -1, 0);
    fetch(0, -1, 1);
    assertEquals(0, fetch(0, 0, 2).bytes());
    quotas.change(Quotas.of());
    Fetched next = fetch(0, 0, 2);
    assertEquals(2 * ONE_BATCH, next.bytes());
    assertNotEquals("the only slot is free", 0, next.session());
  }

  /** Whoever asks about a consumer learns from its fetches. */
  @Test
  public void theLeaderKnowsWhatHoldsAConsumerBack() {
    assertEquals(0, topics.pace(2).readPerSecond());
    fetch(0, -1, 0);
    fetch(0, -1, 1);
    assertTrue(topics.pace(2).readPerSecond() > 0);
    assertEquals(0, fetch(0, -1, 2).bytes());
    ConsumerStats pace = topics.pace(2);
    while (pace.pausedPercent() == 0) { // the pause has just begun
      pace = topics.pace(2);
    }
    assertEquals(0, pace.diskPercent());
  }
}
