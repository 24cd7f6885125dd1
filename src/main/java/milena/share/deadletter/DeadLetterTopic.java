package milena.share.deadletter;

import java.util.Optional;

/**
 * Decides whether a group may use a topic as its dead-letter topic. Brokers write there with their
 * own permissions, and any user who may alter the group chooses the name. So both the topic's and
 * the cluster's settings must allow it.
 *
 * @param name empty if the group has none
 * @param isEnabled the topic's {@code errors.deadletterqueue.group.enable}
 * @param mayCreate the cluster's {@code errors.deadletterqueue.auto.create.topics.enable}
 * @param prefix the cluster's {@code errors.deadletterqueue.topic.name.prefix}
 */
public record DeadLetterTopic(
    String name, boolean exists, boolean isEnabled, boolean mayCreate, String prefix) {

  /**
   * Why the topic gets no dead-letter records about records of this source topic; empty if it does.
   */
  public Optional<String> rejection(String source) {
    if (name.isEmpty()) {
      return Optional.of("the dead-letter queue was turned off before they were written");
    } else if (name.startsWith("__")) {
      return because("is an internal name");
    } else if (exists && !isEnabled) {
      return because("lacks errors.deadletterqueue.group.enable=true");
    } else if (!exists && !mayCreate) {
      return because(
          "doesn't exist, and errors.deadletterqueue.auto.create.topics.enable is false");
    } else if (!name.startsWith(prefix)) {
      return because(
          "doesn't start with %s (errors.deadletterqueue.topic.name.prefix)".formatted(prefix));
    } else if (name.equals(source)) {
      return because("is their source topic, so they would loop forever");
    }
    return Optional.empty();
  }

  /**
   * Why the topic gets no records from a group, whatever the group reads; empty if it gets them.
   *
   * @param copies whether the group copies keys and values
   */
  public Optional<String> defect(boolean isCompacted, boolean copies) {
    return rejection("")
        .or(
            () ->
                isCompacted && !copies
                    ? because(
                        "is compacted and needs keys, which only errors.deadletterqueue.copy.record.enable=true provides")
                    : Optional.empty());
  }

  private Optional<String> because(String fault) {
    return Optional.of(name + " " + fault);
  }
}
