package milena.kafka.server.limits;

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
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Bounds the answers of APIs where a short name asks for much, such as all members of a group. An
 * answer then has at most a few times what the node holds anyway.
 */
public final class LargeAnswers {
  /** Kafka answers a name each time that it is repeated. Later repetitions get no answer here. */
  public static final int REPETITIONS_MAX = 16;

  /** The settings of a topic or a group in an answer; a group needn't exist to have them. */
  private static final int SETTINGS_BYTES = 3 << 10;

  private final Set<String> named = new HashSet<>();
  private int repetitions;

  private LargeAnswers() {}

  /** The heap that the answer takes beyond what each entry of a request is counted with. */
  public static long heapBytes(ApiMessage request) {
    if (request instanceof DescribeConfigsRequestData describe) {
      return (long) SETTINGS_BYTES * describe.resources().size();
    } else if (request instanceof CreateTopicsRequestData create) {
      return (long) SETTINGS_BYTES * create.topics().size();
    }
    return 0;
  }

  /** Removes the repetitions beyond the limit from a request. */
  public static void dropRepetitions(ApiKeys api, ApiMessage request) {
    switch (api) {
      case DESCRIBE_GROUPS -> drop(((DescribeGroupsRequestData) request).groups(), id -> id);
      case CONSUMER_GROUP_DESCRIBE ->
          drop(((ConsumerGroupDescribeRequestData) request).groupIds(), id -> id);
      case SHARE_GROUP_DESCRIBE ->
          drop(((ShareGroupDescribeRequestData) request).groupIds(), id -> id);
      case STREAMS_GROUP_DESCRIBE ->
          drop(((StreamsGroupDescribeRequestData) request).groupIds(), id -> id);
      case DESCRIBE_TRANSACTIONS ->
          drop(((DescribeTransactionsRequestData) request).transactionalIds(), id -> id);
      case OFFSET_FETCH ->
          drop(((OffsetFetchRequestData) request).groups(), each -> each.groupId());
      case DESCRIBE_SHARE_GROUP_OFFSETS ->
          drop(((DescribeShareGroupOffsetsRequestData) request).groups(), each -> each.groupId());
      case DESCRIBE_CONFIGS ->
          drop(
              ((DescribeConfigsRequestData) request).resources(),
              each -> each.resourceType() + " " + each.resourceName());
      case DESCRIBE_PRODUCERS -> {
        LargeAnswers all = new LargeAnswers();
        for (var topic : LibraryBridge.topics((DescribeProducersRequestData) request)) {
          topic.partitionIndexes().removeIf(index -> all.isExcess(index + " " + topic.name()));
        }
      }
      default -> {}
    }
  }

  private static <T> void drop(List<T> entries, Function<T, String> name) {
    LargeAnswers all = new LargeAnswers();
    entries.removeIf(each -> all.isExcess(name.apply(each)));
  }

  private boolean isExcess(String name) {
    return !named.add(name) && ++repetitions > REPETITIONS_MAX;
  }
}
