package milena.node.plugins;

import static milena.kafka.api.streams.DescriptionFormat.PROCESSOR;
import static milena.kafka.api.streams.DescriptionFormat.SINK;
import static milena.kafka.api.streams.DescriptionFormat.SOURCE;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import milena.common.SinceKafka;
import milena.common.threads.GuardedCalls;
import milena.group.streams.DescriptionStore;
import milena.kafka.api.streams.DescriptionFormat;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TopologyDescription;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TopologyDescriptionGlobalStore;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TopologyDescriptionNode;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TopologyDescriptionSubtopology;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.GlobalStore;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Node;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Processor;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Sink;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Source;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescription.Subtopology;
import org.apache.kafka.coordinator.group.api.streams.StreamsGroupTopologyDescriptionPlugin;
import org.apache.kafka.coordinator.group.api.streams.StreamsTopologyDescriptionPermanentFailureException;

/** Lets a plugin with Kafka's interface store the descriptions of topologies. */
@SinceKafka("4.4")
record DescriptionPlugin(StreamsGroupTopologyDescriptionPlugin plugin, GuardedCalls calls)
    implements DescriptionStore {

  static DescriptionStore load(GroupPluginLoader loader, String className) {
    var plugin = loader.load(className, StreamsGroupTopologyDescriptionPlugin.class);
    return new DescriptionPlugin(plugin, loader.guard(plugin));
  }

  @Override
  public CompletionStage<Failure> set(String groupId, int topologyEpoch, byte[] description) {
    return calls
        .callAsync(() -> beginSet(groupId, topologyEpoch, description))
        .handle((done, failure) -> failure == null ? null : failure(failure));
  }

  /** As in Kafka, a plugin that throws or returns no future isn't asked again. */
  private CompletionStage<Void> beginSet(String groupId, int topologyEpoch, byte[] description) {
    try {
      return Objects.requireNonNull(
          plugin.setTopology(
              groupId, topologyEpoch, forPlugin(DescriptionFormat.read(description))));
    } catch (RuntimeException e) {
      throw new StreamsTopologyDescriptionPermanentFailureException(e.toString(), e);
    }
  }

  private static Failure failure(Throwable wrapped) {
    Throwable cause = Errors.maybeUnwrapException(wrapped);
    return new Failure(
        cause instanceof StreamsTopologyDescriptionPermanentFailureException,
        "%.1000s".formatted(Objects.requireNonNullElse(cause.getMessage(), cause.toString())));
  }

  @Override
  public CompletionStage<byte[]> get(String groupId, int topologyEpoch) {
    return calls.callAsync(
        () ->
            plugin
                .getTopology(groupId, topologyEpoch)
                .thenApply(
                    found -> found == null ? null : DescriptionFormat.write(forWire(found))));
  }

  @Override
  public CompletionStage<Void> delete(String groupId) {
    return calls.callAsync(() -> plugin.deleteTopology(groupId));
  }

  private static StreamsGroupTopologyDescription forPlugin(TopologyDescription from) {
    return new StreamsGroupTopologyDescription(
        from.subtopologies().stream()
            .map(
                each ->
                    new Subtopology(
                        each.subtopologyId(),
                        each.nodes().stream().map(DescriptionPlugin::forPlugin).toList()))
            .toList(),
        from.globalStores().stream()
            .map(
                each ->
                    new GlobalStore(
                        (Source) forPlugin(each.source()), (Processor) forPlugin(each.processor())))
            .toList());
  }

  private static Node forPlugin(TopologyDescriptionNode from) {
    Set<String> successors = new LinkedHashSet<>(from.successors());
    return switch (from.nodeType()) {
      case SOURCE -> new Source(from.name(), new LinkedHashSet<>(from.sourceTopics()), successors);
      case PROCESSOR -> new Processor(from.name(), new LinkedHashSet<>(from.stores()), successors);
      default -> new Sink(from.name(), Optional.ofNullable(from.sinkTopic()), successors);
    };
  }

  private static TopologyDescription forWire(StreamsGroupTopologyDescription from) {
    TopologyDescription description = new TopologyDescription();
    for (Subtopology each : from.subtopologies()) {
      description
          .subtopologies()
          .add(
              new TopologyDescriptionSubtopology()
                  .setSubtopologyId(each.id())
                  .setNodes(each.nodes().stream().map(DescriptionPlugin::forWire).toList()));
    }
    for (GlobalStore each : from.globalStores()) {
      description
          .globalStores()
          .add(
              new TopologyDescriptionGlobalStore()
                  .setSource(forWire(each.source()))
                  .setProcessor(forWire(each.processor())));
    }
    return description;
  }

  private static TopologyDescriptionNode forWire(Node from) {
    TopologyDescriptionNode node =
        new TopologyDescriptionNode()
            .setName(from.name())
            .setSuccessors(List.copyOf(from.successors()));
    if (from instanceof Source source) {
      return node.setNodeType(SOURCE).setSourceTopics(List.copyOf(source.topics()));
    } else if (from instanceof Processor processor) {
      return node.setNodeType(PROCESSOR).setStores(List.copyOf(processor.stores()));
    }
    return node.setNodeType(SINK).setSinkTopic(((Sink) from).topic().orElse(null));
  }
}
