package milena.metadata;

import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import milena.common.TopicIdPartition;
import org.apache.kafka.common.internals.Topic;

/**
 * Holds the stored form of a partition's recovery state: lists of numbers by name. Most partitions
 * have none. {@code RecoveryCodec} gives them their meaning.
 */
public record RecoveryEntries(Map<String, List<Long>> numbers) {
  public static final RecoveryEntries NONE = new RecoveryEntries(Map.of());

  /** The replicas of an undeleted partition that had all committed records at its deletion. */
  public static final String KEPT = "KEPT";

  static final EntryCodec<RecoveryEntries> CODEC =
      new EntryCodec<>(RecoveryEntries::decode, RecoveryEntries::encode);

  private static final String LOSS_EPOCHS = "losses";

  /** With this many, a transactional id has skipped all its producer epochs. */
  private static final int LOSS_EPOCHS_MAX = 4;

  public RecoveryEntries {
    numbers = Map.copyOf(numbers);
  }

  public static RecoveryEntries of(ClusterImage image, TopicIdPartition id) {
    return HiddenConfig.recovery(id).in(image);
  }

  public List<Long> longs(String name) {
    return numbers.getOrDefault(name, List.of());
  }

  public List<Integer> ints(String name) {
    return longs(name).stream().map(Long::intValue).toList();
  }

  /** An entry without numbers is not stored. */
  public RecoveryEntries with(String name, Collection<? extends Number> values) {
    if (values.isEmpty()) {
      return this;
    }
    Map<String, List<Long>> changed = new HashMap<>(numbers);
    changed.put(name, values.stream().map(Number::longValue).toList());
    return new RecoveryEntries(changed);
  }

  /** The first leader epochs after the latest elections that may have lost committed records. */
  public List<Integer> lossEpochs() {
    return ints(LOSS_EPOCHS);
  }

  /** Adds to the {@link #lossEpochs}, which only transaction coordinators need. */
  public RecoveryEntries plusLossEpochs(String topic, List<Integer> leaderEpochs) {
    if (!topic.equals(Topic.TRANSACTION_STATE_TOPIC_NAME)) {
      return this;
    }
    return with(
        LOSS_EPOCHS,
        Stream.concat(lossEpochs().stream(), leaderEpochs.stream())
            .distinct()
            .sorted(Comparator.reverseOrder())
            .limit(LOSS_EPOCHS_MAX)
            .toList());
  }

  private static RecoveryEntries decode(Map<String, String> entries) {
    Map<String, List<Long>> numbers = new HashMap<>();
    entries.forEach(
        (name, text) ->
            numbers.put(name, Arrays.stream(text.split(" ")).map(Long::valueOf).toList()));
    return new RecoveryEntries(numbers);
  }

  private Map<String, String> encode() {
    Map<String, String> entries = new HashMap<>();
    numbers.forEach(
        (name, values) ->
            entries.put(
                name, values.stream().map(String::valueOf).collect(Collectors.joining(" "))));
    return entries;
  }
}
