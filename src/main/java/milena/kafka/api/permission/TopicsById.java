package milena.kafka.api.permission;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import milena.kafka.api.permission.PermissionCheck.Refused;
import milena.metadata.ClusterImage;
import milena.metadata.TopicImage;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Checks the permissions for topics that a request may name by their ids. An unknown id is refused
 * here: the handler could know it a moment later, and would serve a topic that nobody has checked.
 *
 * @param image the same for the whole request
 * @param name an item's topic name, which counts if the id is zero
 * @param id an item's topic id
 */
record TopicsById<I>(ClusterImage image, Function<I, String> name, Function<I, Uuid> id) {

  /** Removes the items with unknown and with forbidden topics, and returns them. */
  List<Refused<I>> takeForbidden(Access access, AclOperation operation, Collection<I> items) {
    List<Refused<I>> refused = new ArrayList<>();
    for (Iterator<I> rest = items.iterator(); rest.hasNext(); ) {
      I item = rest.next();
      if (!id.apply(item).equals(Uuid.ZERO_UUID) && image.topic(id.apply(item)) == null) {
        rest.remove();
        refused.add(new Refused<>(item, Errors.UNKNOWN_TOPIC_ID));
      }
    }
    refused.addAll(
        PermissionCheck.takeForbidden(access, operation, ResourceType.TOPIC, items, this::nameOf));
    return refused;
  }

  /** The name of an item's topic; null if the request gives neither a name nor a known id. */
  String nameOf(I item) {
    if (id.apply(item).equals(Uuid.ZERO_UUID)) {
      return name.apply(item);
    }
    TopicImage topic = image.topic(id.apply(item));
    return topic == null ? null : topic.name();
  }
}
