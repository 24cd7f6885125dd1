package milena.lag;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.kafka.api.ImageBox;
import milena.kafka.api.data.ConsumerStats;
import milena.kafka.api.data.ConsumerStatsRequest;
import milena.metadata.BrokerEvent;
import milena.metadata.BrokerImage;
import milena.metadata.PartitionImage;
import milena.metadata.TopicEvent;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** How far groups are behind, in a cluster of two brokers: broker 2 leads partition 1. */
public class LagSurveyTest extends JUnitSuite {
  private static final String TOPIC = "orders";

  private final ImageBox images = new ImageBox();

  /** The records' times, by partition. */
  private final List<List<Long>> records = List.of(new ArrayList<>(), new ArrayList<>());

  /** The groups of broker 1, with their offsets in the two partitions. */
  private final Map<String, long[]> groups = new TreeMap<>();

  private final Map<Integer, Integer> offsetRequests = new HashMap<>();
  private int silent = -1;
  private long nowMs = 1_700_000_000_000L;
  private final LagSurvey survey = new LagSurvey(1, this::send, images, () -> nowMs);

  public LagSurveyTest() {
    for (int id = 1; id <= 2; id++) {
      images.apply(
          new BrokerEvent.BrokerRegistered(
              new BrokerImage(
                  id, 1, new Uuid(1, id), Map.of(), Optional.empty(), List.of(), false, false)));
    }
    images.apply(new TopicEvent.TopicCreated(new Uuid(5, 5), TOPIC, List.of(ledBy(1), ledBy(2))));
  }

  private static PartitionImage ledBy(int id) {
    return new PartitionImage(
        List.of(id), List.of(new Uuid(3, id)), List.of(id), List.of(), id, 0, 0);
  }

  private CompletionStage<ApiMessage> send(
      int broker, ApiMessage request, short version, Duration timeout) {
    if (broker == silent) {
      return CompletableFuture.failedFuture(new IOException("down"));
    }
    ApiMessage response;
    if (request instanceof ListGroupsRequestData) {
      response =
          new ListGroupsResponseData()
              .setGroups(
                  groups.keySet().stream()
                      .map(id -> new ListedGroup().setGroupId(id).setGroupState("Empty"))
                      .toList());
    } else if (request instanceof OffsetFetchRequestData fetch) {
      response =
          new OffsetFetchResponseData()
              .setGroups(
                  fetch.groups().stream()
                      .map(group -> committed(group.groupId(), groups))
                      .toList());
    } else {
      offsetRequests.merge(broker, 1, Integer::sum);
      response = offsets(broker, (ListOffsetsRequestData) request);
    }
    return CompletableFuture.completedFuture(response);
  }

  private static OffsetFetchResponseGroup committed(String id, Map<String, long[]> groups) {
    List<OffsetFetchResponsePartitions> partitions = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      partitions.add(
          new OffsetFetchResponsePartitions()
              .setPartitionIndex(i)
              .setCommittedOffset(groups.get(id)[i]));
    }
    return new OffsetFetchResponseGroup()
        .setGroupId(id)
        .setTopics(
            List.of(new OffsetFetchResponseTopics().setName(TOPIC).setPartitions(partitions)));
  }

  private ListOffsetsResponseData offsets(int broker, ListOffsetsRequestData request) {
    ListOffsetsTopicResponse topic = new ListOffsetsTopicResponse().setName(TOPIC);
    for (var requested : request.topics().get(0).partitions()) {
      assertEquals("asks the leader", broker, requested.partitionIndex() + 1);
      List<Long> times = records.get(requested.partitionIndex());
      ListOffsetsPartitionResponse response =
          new ListOffsetsPartitionResponse()
              .setPartitionIndex(requested.partitionIndex())
              .setOffset(times.size());
      ConsumerStatsRequest.in(requested)
          .ifPresent(
              query ->
                  ConsumerStats.unmeasured(broker, times.get((int) query.position()))
                      .addTo(response));
      topic.partitions().add(response);
    }
    return new ListOffsetsResponseData().setTopics(List.of(topic));
  }

  private PartitionLag lag(String group, int partition) {
    return survey.take().toCompletableFuture().join().stream()
        .filter(each -> each.group().name().equals(group))
        .flatMap(each -> each.partitions().stream())
        .filter(each -> each.name().partition() == partition && each.records() != null)
        .findFirst()
        .orElse(null);
  }

  private long records(String group, int partition) {
    return lag(group, partition).records();
  }

  private double seconds(String group, int partition) {
    return lag(group, partition).behindMs(nowMs) / 1000.0;
  }

  /** Writes a record each second until now. */
  private void write(int partition, int count) {
    for (int i = count - 1; i >= 0; i--) {
      records.get(partition).add(nowMs - 1000L * i);
    }
  }

  @Test
  public void countsTheRecordsThatGroupsHaveYetToRead() {
    write(0, 100);
    write(1, 50);
    groups.put("billing", new long[] {90, 50});
    groups.put("audit", new long[] {120, 1});
    assertEquals(10, records("billing", 0));
    assertEquals(0, records("billing", 1));
    assertEquals("never less than nothing", 0, records("audit", 0));
    assertEquals(49, records("audit", 1));
  }

  @Test
  public void aLeaderThatIsDownCostsOnlyItsPartitions() {
    write(0, 10);
    write(1, 10);
    groups.put("billing", new long[] {5, 5});
    silent = 2;
    assertEquals(5, records("billing", 0));
    assertEquals(null, lag("billing", 1));
  }

  @Test
  public void tellsTheAgeOfTheNextRecord() {
    write(0, 10_000);
    write(1, 10);
    groups.put("slow", new long[] {1_000, 10});
    groups.put("slower", new long[] {10, 10});
    assertEquals(8_999, seconds("slow", 0), 0);
    assertEquals(9_989, seconds("slower", 0), 0);
    assertEquals("has read all", 0, seconds("slow", 1), 0);
    double before = seconds("slow", 0);
    nowMs += 15_000;
    assertEquals("a group that stands grows older", before + 15, seconds("slow", 0), 0.001);
  }

  @Test
  public void aGroupThatKeepsUpCostsOneRequestForEachLeader() {
    write(0, 100);
    write(1, 100);
    groups.put("quick", new long[] {100, 100});
    lag("quick", 0);
    nowMs += 15_000;
    write(0, 15);
    groups.put("quick", new long[] {112, 100});
    offsetRequests.clear();
    assertEquals(3, seconds("quick", 0), 0.1);
    assertEquals(Map.of(1, 1, 2, 1), offsetRequests);
    assertTrue(records("quick", 0) > 0);
  }
}
