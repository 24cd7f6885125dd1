package milena.kafka.api;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import milena.common.LibraryBridge;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Limits the response of an API in which a short name requests a lot of data, such as all members
 * of a group. The response is then at most a few times as large as the state that the node holds
 * anyway. Each constant names what the response lists.
 */
public enum ResponseLimit {
  /** The general limits on lists and bytes are enough. */
  GENERAL,
  CLASSIC_GROUPS,
  CONSUMER_GROUPS,
  SHARE_GROUPS,
  STREAMS_GROUPS,
  TRANSACTIONS,
  OFFSETS,
  SHARE_OFFSETS,
  CONFIGS,
  PRODUCERS,
  NEW_TOPICS;

  /**
   * Kafka responds to every repetition of a name. Milena ignores repetitions beyond this number.
   */
  public static final int REPETITIONS_MAX = 16;

  /** The heap for the settings of a topic or group in a response. Unknown groups have them, too. */
  private static final int SETTINGS_BYTES = 3 << 10;

  /** Returns the heap that the response needs beyond the estimate for the request's entries. */
  public long heapBytes(ApiMessage request) {
    return switch (this) {
      case CONFIGS ->
          (long) SETTINGS_BYTES * ((DescribeConfigsRequestData) request).resources().size();
      case NEW_TOPICS ->
          (long) SETTINGS_BYTES * ((CreateTopicsRequestData) request).topics().size();
      default -> 0;
    };
  }

  /** Removes the repetitions beyond the limit from a request. */
  public void dropRepetitions(ApiMessage request) {
    switch (this) {
      case CLASSIC_GROUPS -> drop(((DescribeGroupsRequestData) request).groups(), id -> id);
      case CONSUMER_GROUPS ->
          drop(((ConsumerGroupDescribeRequestData) request).groupIds(), id -> id);
      case SHARE_GROUPS -> drop(((ShareGroupDescribeRequestData) request).groupIds(), id -> id);
      case STREAMS_GROUPS -> drop(((StreamsGroupDescribeRequestData) request).groupIds(), id -> id);
      case TRANSACTIONS ->
          drop(((DescribeTransactionsRequestData) request).transactionalIds(), id -> id);
      case OFFSETS -> drop(((OffsetFetchRequestData) request).groups(), each -> each.groupId());
      case SHARE_OFFSETS ->
          drop(((DescribeShareGroupOffsetsRequestData) request).groups(), each -> each.groupId());
      case CONFIGS ->
          drop(
              ((DescribeConfigsRequestData) request).resources(),
              each -> each.resourceType() + " " + each.resourceName());
      case PRODUCERS -> {
        Repetitions all = new Repetitions();
        for (var topic : LibraryBridge.topics((DescribeProducersRequestData) request)) {
          topic.partitionIndexes().removeIf(index -> all.isExcess(index + " " + topic.name()));
        }
      }
      default -> {}
    }
  }

  private static <T> void drop(List<T> entries, Function<T, String> name) {
    Repetitions all = new Repetitions();
    entries.removeIf(each -> all.isExcess(name.apply(each)));
  }

  private static final class Repetitions {
    private final Set<String> named = new HashSet<>();
    private int count;

    boolean isExcess(String name) {
      return !named.add(name) && ++count > REPETITIONS_MAX;
    }
  }
}
