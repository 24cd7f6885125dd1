package milena.kafka.api.share.deadletter;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import milena.common.Problem;
import milena.common.Problems;
import milena.common.config.GroupDefaults;
import milena.metadata.ClusterImage;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Reports share groups whose dead-letter topic is misconfigured, before any record is affected, and
 * groups that have recently lost dead-letter records. This class is thread-safe.
 */
public final class DeadLetterProblems {
  /** Limits the reports for each of the two causes, so that they don't crowd out other problems. */
  private static final int GROUPS_MAX = 10;

  private static final Duration LOSS_SHOWN = Duration.ofMinutes(10);
  private static final String SETTINGS_KEY = "dead-letter topic of ";
  private static final String LOSS_KEY = "dead-letter loss of ";

  private final DeadLetterTopics topics;
  private final Problems problems;
  private final BiConsumer<Duration, Runnable> timer;

  /** The settings under which each group's loss occurred; changing them clears the report. */
  private final Map<String, Object> losses = new HashMap<>();

  private ClusterImage image = ClusterImage.EMPTY;
  private List<String> groups = List.of();
  private Set<String> misconfigured = Set.of();

  /**
   * @param timer runs a task after a delay
   */
  public DeadLetterProblems(
      DeadLetterTopics topics, Problems problems, BiConsumer<Duration, Runnable> timer) {
    this.topics = topics;
    this.problems = problems;
    this.timer = timer;
  }

  /** Checks the settings of the groups that name a dead-letter topic. */
  public synchronized void onImage(ClusterImage now) {
    ClusterImage before = image;
    image = now;
    if (now.configs() != before.configs()) {
      groups =
          now.configs().keySet().stream()
              .filter(each -> each.type() == ConfigResource.Type.GROUP)
              .filter(each -> now.config(each).containsKey(GroupDefaults.DEAD_LETTER_TOPIC))
              .map(ConfigResource::name)
              .sorted()
              .toList();
    }
    if (now.configs() != before.configs() || now.topics().size() != before.topics().size()) {
      checkSettings();
      Map.copyOf(losses)
          .forEach(
              (group, settings) -> {
                if (!settings.equals(settingsOf(group))) {
                  endLoss(group, settings);
                }
              });
    }
  }

  private void checkSettings() {
    Set<String> found = new HashSet<>();
    for (String group : groups) {
      Optional<String> defect =
          found.size() < GROUPS_MAX ? topics.defect(image, group) : Optional.empty();
      if (defect.isPresent()) {
        found.add(group);
        String text =
            "Share group %s will lose its dead-letter records: %s. Fix the topic, or change the group's %s."
                .formatted(group, defect.get(), GroupDefaults.DEAD_LETTER_TOPIC);
        problems.report(
            SETTINGS_KEY + group, new Problem(Problem.Kind.OTHER, Problem.CLUSTER, text));
      }
    }
    misconfigured.stream()
        .filter(group -> !found.contains(group))
        .forEach(group -> problems.end(SETTINGS_KEY + group, null));
    misconfigured = found;
  }

  /** Dead-letter records of a group were not written. */
  void lost(String group, String reason) {
    report(
        group,
        "has lost dead-letter records: %s. The broker's log has their offsets.".formatted(reason));
  }

  /** Dead-letter records of a group lack the copies of their encrypted records. */
  void withheld(String group, String topic) {
    report(
        group,
        ("gets dead-letter records without content: its records are encrypted and %s is not."
                + " Set milena.encryption.key on that topic.")
            .formatted(topic));
  }

  private synchronized void report(String group, String what) {
    boolean isTurnedOff = DeadLetterTopics.nameOf(image, group).isEmpty();
    if (isTurnedOff || losses.size() >= GROUPS_MAX || losses.containsKey(group)) {
      return;
    }
    Object settings = settingsOf(group);
    losses.put(group, settings);
    problems.report(
        LOSS_KEY + group,
        new Problem(Problem.Kind.OTHER, problems.nodeId(), "Share group " + group + " " + what));
    timer.accept(LOSS_SHOWN, () -> endLoss(group, settings));
  }

  private synchronized void endLoss(String group, Object settings) {
    if (losses.remove(group, settings)) {
      problems.end(LOSS_KEY + group, null);
    }
  }

  private Object settingsOf(String group) {
    String topic = DeadLetterTopics.nameOf(image, group);
    return List.of(
        image.config(new ConfigResource(ConfigResource.Type.GROUP, group)),
        image.config(new ConfigResource(ConfigResource.Type.TOPIC, topic)));
  }
}
