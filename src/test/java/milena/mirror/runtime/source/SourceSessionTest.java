package milena.mirror.runtime.source;

import static org.junit.Assert.assertEquals;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.junit.Before;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Checks which partitions the requests of a fetch session name. */
public class SourceSessionTest extends JUnitSuite {
  private static final TopicPartition BUSY = new TopicPartition("orders", 0);
  private static final TopicPartition IDLE = new TopicPartition("orders", 1);
  private static final SourceLeader LEADER =
      new SourceLeader(Node.noNode(), new Uuid(1, 2), Optional.of(3));

  private final SourceSession session = new SourceSession();
  private final Map<TopicPartition, FetchRequest.PartitionData> positions = new HashMap<>();

  @Before
  public void openSession() {
    positions.put(BUSY, LEADER.fetchAt(0, 100));
    positions.put(IDLE, LEADER.fetchAt(0, 100));
    exchange(BUSY, IDLE);
  }

  @Test
  public void sendsOnlyChangedPositionsAndKeepsTheOthers() {
    positions.put(BUSY, LEADER.fetchAt(5, 100));
    FetchRequestData request = exchange(BUSY);
    assertEquals(List.of(0), fetched(request));
    assertEquals(List.of(), request.forgottenTopicsData());
    assertEquals(List.of(), fetched(exchange(BUSY, IDLE)));
  }

  @Test
  public void aRemovedPartitionCanRejoinAtTheSamePosition() {
    FetchRequest.PartitionData position = positions.remove(IDLE);
    assertEquals(List.of(1), exchange(IDLE).forgottenTopicsData().get(0).partitions());
    positions.put(IDLE, position);
    assertEquals(List.of(1), fetched(exchange(IDLE)));
  }

  @Test
  public void aNewSessionRepeatsUnchangedPositions() {
    session.reset();
    assertEquals(List.of(0, 1), fetched(exchange(BUSY, IDLE)));
  }

  private FetchRequestData exchange(TopicPartition... names) {
    FetchRequestData request = session.request(Set.of(names), positions::get, 0).build().data();
    session.onResponse(FetchResponse.of(new FetchResponseData().setSessionId(7)));
    return request;
  }

  private static List<Integer> fetched(FetchRequestData request) {
    return request.topics().stream()
        .flatMap(topic -> topic.partitions().stream())
        .map(each -> each.partition())
        .sorted()
        .toList();
  }
}
