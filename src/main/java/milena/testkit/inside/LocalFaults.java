package milena.testkit.inside;

import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import milena.lag.GroupDescription;
import milena.metadata.TopicImage;
import milena.testkit.Faults;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Validates the faults that a test requests, and adds them to its brokers' filter. It is
 * thread-safe.
 */
record LocalFaults(LiveBrokers brokers, Transactions transactions, FaultFilter filter)
    implements Faults {
  /** A connection sends these before it reaches the filter. */
  private static final Set<ApiKeys> GREETINGS =
      Set.of(ApiKeys.API_VERSIONS, ApiKeys.SASL_HANDSHAKE, ApiKeys.SASL_AUTHENTICATE);

  @Override
  public void refuseWrites(String topic, int count, String error) {
    filter.writes().reject(brokers.topic(topic).name(), counted(count), error(error));
  }

  @Override
  public void delayAnswers(String api, Duration delay) {
    filter.responses().delay(api(api), millis(delay));
  }

  @Override
  public void dropAnswers(String api, int count) {
    filter.responses().drop(api(api), counted(count));
  }

  @Override
  public void slowPartition(String name, int partition, Duration delay) {
    TopicImage topic = brokers.topic(name);
    if (topic.partition(partition) == null) {
      throw new IllegalArgumentException(
          "The topic %s has no partition %d, only 0 to %d"
              .formatted(name, partition, topic.partitions().size() - 1));
    }
    filter.responses().slow(new TopicPartition(name, partition), millis(delay));
  }

  @Override
  public void rebalance(String name) {
    Wait wait = new Wait("the members of the group " + name);
    Set<String> groups = wait.get(brokers::groups);
    if (!groups.contains(name)) {
      throw new IllegalArgumentException("There is no group " + name + ", only " + groups);
    }
    GroupDescription group = wait.get(() -> brokers.group(name));
    if (group.members().isEmpty()) {
      throw new IllegalStateException("The group " + name + " has no members");
    }
    group.members().forEach(member -> filter.rejoins().demand(name, member.id()));
  }

  @Override
  public void expireTransaction(String transactionalId) {
    transactions.expire(transactionalId, new Wait("the abort of a transaction"));
  }

  @Override
  public void clear() {
    filter.clear();
  }

  private static Errors error(String name) {
    if ("NOT_LEADER_FOR_PARTITION".equalsIgnoreCase(name)) {
      return Errors.NOT_LEADER_OR_FOLLOWER; // its name before kafka-clients 2.6
    }
    return Arrays.stream(Errors.values())
        .filter(error -> error != Errors.NONE && error.name().equalsIgnoreCase(name))
        .findAny()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "Kafka has no error " + name + "; use a name such as NOT_ENOUGH_REPLICAS"));
  }

  private static ApiKeys api(String name) {
    return ApiKeys.brokerApis().stream()
        .filter(api -> !api.clusterAction && !GREETINGS.contains(api))
        .filter(api -> api.name.equalsIgnoreCase(name) || api.name().equalsIgnoreCase(name))
        .findAny()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    ("Can't inject a fault into the API %s; name one that a connected client"
                            + " calls, such as Produce")
                        .formatted(name)));
  }

  private static int counted(int count) {
    if (count < 1) {
      throw new IllegalArgumentException("The count must be at least 1, not " + count);
    }
    return count;
  }

  private static long millis(Duration delay) {
    if (delay.isNegative()) {
      throw new IllegalArgumentException("The delay can't be negative: " + delay);
    }
    return TimeUnit.MILLISECONDS.convert(delay);
  }
}
