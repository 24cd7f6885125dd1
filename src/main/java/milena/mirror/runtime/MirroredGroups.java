package milena.mirror.runtime;

import java.util.List;
import java.util.Set;
import milena.metadata.mirror.MirrorSource;
import milena.mirror.runtime.offsets.DestinationGroups;
import milena.mirror.runtime.offsets.GroupProgress;
import milena.mirror.runtime.offsets.OffsetCopier;
import milena.mirror.runtime.source.SourceClient;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/**
 * Serves the queries about a source's groups. A failed copy is a result, for the client to retry.
 */
record MirroredGroups(MirrorContext context, MirrorSource source, SourceClient client) {
  Set<String> moved() {
    return new DestinationGroups(context.brokers(), context.image()).movedFrom(source);
  }

  GroupProgress progress(String group) {
    if (Utils.utf8Length(group) > Short.MAX_VALUE || !source.options().groupFilter().test(group)) {
      throw Errors.INVALID_GROUP_ID.exception(
          "The offsets of this group are not copied. Repeat 'milena mirror start' with --groups that match it.");
    }
    try {
      return copier().copyGroup(group);
    } catch (KafkaException e) {
      return new GroupProgress(false, false, List.of(SourceClient.reason(e)));
    }
  }

  List<String> copyAll() {
    try {
      copier().copyAll();
      return List.of();
    } catch (KafkaException e) {
      return List.of("Committed offsets are not copied: " + SourceClient.reason(e));
    }
  }

  private OffsetCopier copier() {
    return new OffsetCopier(source, client, context.brokers(), context.image());
  }
}
