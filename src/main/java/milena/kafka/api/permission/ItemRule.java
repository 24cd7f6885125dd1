package milena.kafka.api.permission;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import milena.metadata.ClusterImage;
import milena.metadata.ImageSource;
import milena.metadata.TopicImage;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Decides which items of a request, such as topics or groups, its handler doesn't get.
 *
 * @param <I> an item
 */
@FunctionalInterface
interface ItemRule<I> {

  /** An item that the handler doesn't get, and the error for the client. */
  record Rejected<I>(I item, Errors error) {}

  /** Removes the items that this rule rejects, and returns them in a list that may be changed. */
  List<Rejected<I>> take(Access access, Collection<I> items);

  /** This rule, and then another for the items that are left. */
  default ItemRule<I> and(ItemRule<I> next) {
    return (access, items) -> {
      List<Rejected<I>> rejected = take(access, items);
      rejected.addAll(next.take(access, items));
      return rejected;
    };
  }

  /**
   * Rejects the items to whose resources the sender may not do this.
   *
   * @param name an item's resource; null for an item that needs no permission
   */
  static <I> ItemRule<I> need(AclOperation operation, ResourceType type, Function<I, String> name) {
    return (access, items) -> {
      List<String> names = items.stream().map(name).filter(Objects::nonNull).toList();
      Set<String> allowed = names.isEmpty() ? Set.of() : access.allowed(operation, type, names);
      if (allowed.containsAll(names)) {
        return new ArrayList<>();
      }
      Predicate<I> isForbidden =
          item -> name.apply(item) != null && !allowed.contains(name.apply(item));
      return takeIf(items, isForbidden, Access.error(type));
    };
  }

  /**
   * Authorizes topics that a request may name by id. An unknown id is rejected here: the handler
   * could learn it a moment later, and would serve a topic without authorization.
   *
   * @param name an item's topic name, which counts if the id is zero
   */
  static <I> ItemRule<I> needOnTopic(
      AclOperation operation, ImageSource images, Function<I, String> name, Function<I, Uuid> id) {
    return (access, items) -> {
      ClusterImage image = images.current();
      Predicate<I> isUnknown =
          item -> !id.apply(item).equals(Uuid.ZERO_UUID) && image.topic(id.apply(item)) == null;
      Function<I, String> topic = item -> topicName(image, name.apply(item), id.apply(item));
      List<Rejected<I>> rejected = takeIf(items, isUnknown, Errors.UNKNOWN_TOPIC_ID);
      rejected.addAll(need(operation, ResourceType.TOPIC, topic).take(access, items));
      return rejected;
    };
  }

  /** The name of a topic; null if neither a name nor a known id is given. */
  static String topicName(ClusterImage image, String name, Uuid id) {
    if (id.equals(Uuid.ZERO_UUID)) {
      return name;
    }
    TopicImage topic = image.topic(id);
    return topic == null ? null : topic.name();
  }

  /** Removes the items that pass a test, and returns them with this error. */
  static <I> List<Rejected<I>> takeIf(Collection<I> items, Predicate<I> test, Errors error) {
    List<Rejected<I>> rejected = new ArrayList<>();
    for (Iterator<I> rest = items.iterator(); rest.hasNext(); ) {
      I item = rest.next();
      if (test.test(item)) {
        rest.remove();
        rejected.add(new Rejected<>(item, error));
      }
    }
    return rejected;
  }
}
