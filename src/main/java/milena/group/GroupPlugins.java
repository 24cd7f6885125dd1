package milena.group;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import milena.group.consumer.assignor.Assignor;
import milena.group.consumer.assignor.RangeAssignor;
import milena.group.consumer.assignor.UniformAssignor;
import milena.group.modern.Assignors;
import milena.group.sharemembers.ShareAssignor;
import milena.group.streams.DescriptionStore;
import milena.group.streams.TaskAssignor;

/**
 * Holds the assignors and the topology description store, which plugins can replace.
 *
 * @param hasOwnAssignor whether one of the assignors is a plugin, which may be slow and may look at
 *     the racks of replicas
 * @param descriptions empty if the node keeps the descriptions of topologies in memory
 */
public record GroupPlugins(
    Assignors<Assignor> consumer,
    Assignors<ShareAssignor> share,
    Assignors<TaskAssignor> streams,
    boolean hasOwnAssignor,
    Optional<DescriptionStore> descriptions) {

  /** The built-in assignors, under Kafka's names. */
  public static final GroupPlugins BUILT_IN =
      new GroupPlugins(
          builtInForConsumers(),
          new Assignors<>(Map.of("simple", ShareAssignor.SIMPLE)),
          new Assignors<>(Map.of("sticky", TaskAssignor.STICKY)),
          false,
          Optional.empty());

  private static Assignors<Assignor> builtInForConsumers() {
    Map<String, Assignor> byName = new LinkedHashMap<>();
    byName.put("uniform", new UniformAssignor());
    byName.put("range", new RangeAssignor());
    return new Assignors<>(byName);
  }
}
