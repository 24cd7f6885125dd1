package milena.group;

import static org.junit.Assert.assertEquals;

import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import milena.common.TopicIdPartition;
import milena.group.consumer.ConsumerRequest.Heartbeat;
import milena.group.consumer.ConsumerRequest.PatternsMatched;
import milena.group.consumer.ConsumerResponse;
import milena.group.consumer.TopicPatterns;
import milena.group.message.GroupRequest.FetchOffsets;
import milena.group.message.GroupResponse;
import milena.group.message.GroupResponse.Rejected;

/**
 * Plays scenes of a consumer group. Each line is an action and, after an arrow, what comes of it:
 *
 * <pre>
 *   topic t 4                     a topic has 4 partitions
 *   pass 1000                     time passes, in milliseconds
 *   restart                       the coordinator moves
 *   match                         subscribed patterns are matched, as the last answer asked
 *   state                         -> the group's state
 *
 *   a joins t u                   a heartbeat with epoch 0
 *   a at 3                        a heartbeat that says nothing new
 *   a at 3 has t0 t1              a heartbeat with what the member owns
 *   a at 3 wants t u              a heartbeat with another subscription; /x.*&#47; is a pattern
 *   a leaves, a rests             the heartbeats with epochs -1 and -2
 *   a commits t0 at 3             an OffsetCommit, with the member's epoch
 *   a reads at 3                  an OffsetFetch, likewise
 * </pre>
 *
 * <p>A heartbeat's result is an error, or the member's epoch and its partitions: {@code 3 t0 t1},
 * or {@code 3 none}, or {@code 3} if the answer doesn't say. A member {@code a.x} has the instance
 * id {@code x}.
 */
final class ConsumerScript {
  static final Map<String, Integer> SETTINGS =
      Map.of(
          "consumer.session.timeout.ms", 45_000,
          "consumer.heartbeat.interval.ms", 5_000,
          "consumer.assignment.interval.ms", 0);

  final GroupDriver driver;
  private Set<String> unmatched = Set.of();

  ConsumerScript(GroupDriver driver) {
    this.driver = driver;
    driver.settings.putAll(SETTINGS);
  }

  ConsumerScript play(String... lines) {
    for (String line : lines) {
      String[] parts = line.split("->");
      assertEquals(line, parts.length == 1 ? "" : parts[1].trim(), act(parts[0]));
    }
    return this;
  }

  /** What comes of one action. */
  String act(String action) {
    String[] words = action.trim().split(" +");
    switch (words[0]) {
      case "topic" -> driver.topics.with(words[1], Integer.parseInt(words[2]));
      case "pass" -> driver.pass(Integer.parseInt(words[1]));
      case "restart" -> driver.restart();
      case "match" -> {
        Map<String, Set<String>> matches = new HashMap<>();
        unmatched.forEach(
            each ->
                matches.put(each, TopicPatterns.match(each, driver.topics.names(), () -> false)));
        driver.send(new PatternsMatched(matches, driver.topics.version()));
        unmatched = Set.of();
      }
      case "state" -> {
        return driver.group().view().state();
      }
      default -> {
        return member(words);
      }
    }
    return "";
  }

  private String member(String[] words) {
    List<String> rest = Arrays.asList(words).subList(2, words.length);
    String id = words[0];
    return switch (words[1]) {
      case "joins" -> beat(id, Heartbeat.JOINS, rest, Set.of());
      case "at" -> beat(id, rest);
      case "leaves" -> beat(id, Heartbeat.LEAVES, null, null);
      case "rests" -> beat(id, Heartbeat.LEAVES_FOR_A_WHILE, null, null);
      case "commits" ->
          driver
              .commit(id, Integer.parseInt(words[4]), words[2].substring(0, 1), 7)
              .error()
              .toString();
      case "reads" -> read(id, Integer.parseInt(words[3]));
      default -> throw new IllegalArgumentException(String.join(" ", words));
    };
  }

  private String read(String id, int epoch) {
    GroupResponse response =
        driver.respond(driver.send(new FetchOffsets(null, false, id, epoch)), GroupResponse.class);
    return response instanceof Rejected rejected ? rejected.error().toString() : "NONE";
  }

  private String beat(String id, List<String> words) {
    int epoch = Integer.parseInt(words.get(0));
    if (words.size() == 1) {
      return beat(id, epoch, null, null);
    }
    List<String> rest = words.subList(2, words.size());
    return words.get(1).equals("has")
        ? beat(id, epoch, null, partitions(rest))
        : beat(id, epoch, rest, null);
  }

  private String beat(String id, int epoch, List<String> wants, Set<TopicIdPartition> owned) {
    String[] names = id.split("\\.");
    List<String> topics =
        wants == null ? null : wants.stream().filter(each -> !each.startsWith("/")).toList();
    String pattern =
        wants == null
            ? null
            : wants.stream()
                .filter(each -> each.startsWith("/"))
                .map(each -> each.substring(1, each.length() - 1))
                .findFirst()
                .orElse("");
    Heartbeat heartbeat =
        new Heartbeat(
            names[0],
            epoch,
            names.length > 1 ? names[1] : null,
            null,
            "client",
            "/127.0.0.1",
            epoch == Heartbeat.JOINS ? GroupDriver.REBALANCE_MS : -1,
            topics,
            pattern,
            null,
            owned);
    GroupResponse response = driver.respond(driver.send(heartbeat), GroupResponse.class);
    if (response instanceof Rejected rejected) {
      return rejected.error().toString();
    }
    ConsumerResponse.Heartbeat beat = (ConsumerResponse.Heartbeat) response;
    if (!beat.unmatched().isEmpty()) {
      unmatched = beat.unmatched();
    }
    return beat.epoch() + (beat.assignment() == null ? "" : " " + show(beat.assignment()));
  }

  private Set<TopicIdPartition> partitions(Collection<String> names) {
    return names.stream()
        .map(
            name ->
                new TopicIdPartition(
                    driver.topics.find(name.substring(0, 1)).id(),
                    Integer.parseInt(name.substring(1))))
        .collect(Collectors.toSet());
  }

  private String show(Set<TopicIdPartition> partitions) {
    Set<String> names = new TreeSet<>();
    for (TopicIdPartition each : partitions) {
      names.add(driver.topics.find(each.topicId()).name() + each.partition());
    }
    return names.isEmpty() ? "none" : String.join(" ", names);
  }
}
