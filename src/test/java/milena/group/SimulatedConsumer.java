package milena.group;

import static org.junit.Assert.assertTrue;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import milena.common.TopicIdPartition;
import milena.group.consumer.ConsumerRequest.Heartbeat;
import milena.group.consumer.ConsumerRequest.PatternsMatched;
import milena.group.consumer.ConsumerResponse;
import milena.group.consumer.PatternStored;
import milena.group.message.GroupEvent;
import milena.group.message.GroupResponse;
import milena.group.message.GroupResponse.Rejected;
import org.apache.kafka.common.protocol.Errors;

/**
 * A consumer with the consumer protocol, as Kafka's clients are. It lets go of partitions some time
 * after it was told to, and says what it has when that has changed or after an answer was lost. It
 * changes between names and patterns that all stand for the same topics.
 */
final class SimulatedConsumer implements SimulatedMember {
  /** The empty one stands for a subscription by names. */
  private static final List<String> PATTERNS = List.of("", "[tu]", "t|u");

  private final GroupDriver driver;
  private final Random random;
  private final String name;
  private final String instanceId;

  private String pattern = "";
  private int life;
  private int epoch;
  private Set<TopicIdPartition> owned = new HashSet<>();
  private Set<TopicIdPartition> assigned = Set.of();

  /** Whether the next heartbeat says everything. */
  private boolean isUnsure = true;

  private boolean hasNews;
  private long hangsUntilMs;

  SimulatedConsumer(GroupDriver driver, Random random, String name, String instanceId) {
    this.driver = driver;
    this.random = random;
    this.name = name;
    this.instanceId = instanceId;
  }

  @Override
  public String memberId() {
    return name + "-" + life;
  }

  @Override
  public Set<TopicIdPartition> owned() {
    return owned;
  }

  @Override
  public void step(boolean mayFail) {
    if (mayFail && driver.nowMs < hangsUntilMs) {
      return;
    }
    if (mayFail) {
      switch (random.nextInt(100)) {
        case 0 -> restart(); // without a word
        case 1 -> {
          send(instanceId == null ? Heartbeat.LEAVES : Heartbeat.LEAVES_FOR_A_WHILE);
          restart();
        }
        case 2 -> {
          send(Heartbeat.LEAVES);
          restart();
        }
        case 3 -> hangsUntilMs = driver.nowMs + random.nextInt(150_000);
        case 4 -> isUnsure = true;
        case 5, 6, 7, 8, 9, 10, 11, 12, 13, 14 -> {
          pattern = PATTERNS.get(random.nextInt(PATTERNS.size()));
          isUnsure = true;
        }
        default -> {}
      }
    }
    // A client that has missed an answer takes over nothing until it has another. Kafka's may do
    // so,
    // and then two read a partition for a moment: the protocol can't tell.
    if (!isUnsure && !owned.equals(assigned) && (!mayFail || random.nextBoolean())) {
      owned = new HashSet<>(assigned); // the program has let go of what it must
      hasNews = true;
    }
    GroupResponse response = send(epoch);
    if (response instanceof ConsumerResponse.Heartbeat beat) {
      match(beat.unmatched());
    }
    if (response == null || mayFail && random.nextInt(10) == 0) {
      isUnsure = true; // the answer is lost
      return;
    }
    if (response instanceof Rejected rejected) {
      onError(rejected.error());
    } else {
      ConsumerResponse.Heartbeat beat = (ConsumerResponse.Heartbeat) response;
      isUnsure = false;
      hasNews = false;
      epoch = beat.epoch();
      if (beat.assignment() != null) {
        assigned = beat.assignment();
      }
    }
  }

  /** Does the broker's part. No member has to wait for the topics of its pattern after that. */
  private void match(Set<String> patterns) {
    Map<String, Set<String>> matches = new HashMap<>();
    patterns.forEach(each -> matches.put(each, driver.topics.names()));
    boolean isLost =
        !matches.isEmpty()
            && driver.ask(new PatternsMatched(matches, driver.topics.version())) == null;
    assertTrue(pattern + " is not matched", isLost || pattern.isEmpty() || isMatched());
  }

  private boolean isMatched() {
    List<GroupEvent> journal = driver.journal();
    for (int i = journal.size() - 1; i >= 0; i--) {
      if (journal.get(i) instanceof PatternStored stored && stored.pattern().equals(pattern)) {
        return stored.value() != null;
      }
    }
    return false;
  }

  private void onError(Errors error) {
    switch (error) {
      case FENCED_MEMBER_EPOCH, UNKNOWN_MEMBER_ID -> dropAll();
      // Another process has the instance id until its session ends.
      case UNRELEASED_INSTANCE_ID, FENCED_INSTANCE_ID -> restart();
      default -> throw new AssertionError(error);
    }
  }

  private void restart() {
    life++;
    dropAll();
  }

  private void dropAll() {
    epoch = 0;
    owned = new HashSet<>();
    assigned = Set.of();
    isUnsure = true;
  }

  private GroupResponse send(int withEpoch) {
    boolean saysAll = isUnsure || withEpoch == Heartbeat.JOINS;
    List<String> names = pattern.isEmpty() ? List.of("t", "u") : List.of();
    return driver.ask(
        new Heartbeat(
            memberId(),
            withEpoch,
            instanceId,
            null,
            name,
            "/127.0.0.1",
            saysAll ? 60_000 : -1,
            saysAll ? names : null,
            saysAll ? pattern : null,
            null,
            saysAll || hasNews ? Set.copyOf(owned) : null));
  }
}
