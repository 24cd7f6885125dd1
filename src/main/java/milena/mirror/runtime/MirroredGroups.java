package milena.mirror.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import milena.metadata.mirror.MirrorSource;
import milena.mirror.api.MirrorQuery;
import milena.mirror.core.Difference;
import milena.mirror.runtime.offsets.DestinationGroups;
import milena.mirror.runtime.offsets.GroupProgress;
import milena.mirror.runtime.offsets.OffsetCopier;
import milena.mirror.runtime.offsets.SourceGroup;
import milena.mirror.runtime.source.MirrorResponses;
import milena.mirror.runtime.source.SourceClient;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListConfigResourcesRequest;
import org.apache.kafka.common.requests.ListConfigResourcesResponse;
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
      return copier()
          .copyGroup(group)
          .withConfigs(overridesAtSource(Stream.of(group)).getOrDefault(group, Map.of()));
    } catch (KafkaException e) {
      return new GroupProgress(false, false, List.of(SourceClient.reason(e)));
    }
  }

  List<String> copyAll() {
    try {
      return copier().copyAll(any -> true).stream()
          .filter(each -> each.kind() == Difference.Kind.OFFSETS)
          .map(Difference::text)
          .toList();
    } catch (KafkaException e) {
      return List.of("Committed offsets are not copied: " + SourceClient.reason(e));
    }
  }

  /** Copies all offsets, and returns what still differs in the groups of these topics. */
  List<Difference> compare(Predicate<String> isRequested) {
    OffsetCopier copier = copier();
    List<Difference> differences = new ArrayList<>(copier.copyAll(isRequested));

    Map<String, Map<String, String>> overrides =
        overridesAtSource(
            Stream.concat(
                copier.listed().stream().filter(SourceGroup::mayHaveConfigs).map(SourceGroup::id),
                configuredAtSource()));
    var own =
        DescribedConfigs.here(context).of(ConfigResource.Type.GROUP, overrides.keySet(), null);
    List<String> lacking =
        overrides.keySet().stream()
            .filter(
                group ->
                    overrides.get(group).keySet().stream()
                        .map(own.getOrDefault(group, Map.of())::get)
                        .anyMatch(value -> value != null && !value.isOverride()))
            .filter(group -> !copier.readsOnlyOtherTopics(group, isRequested))
            .toList();
    differences.addAll(
        Difference.Kind.GROUP_STATE.of(
            lacking,
            "groups have configs only at the source: %s. 'milena mirror wait' copies them when a group moves; on a standby, use 'milena configs set group'."));
    return differences;
  }

  /** A group can have configs before it exists. Kafka lists such groups from 4.1 on. */
  private Stream<String> configuredAtSource() {
    var request =
        new ListConfigResourcesRequestData()
            .setResourceTypes(List.of(ConfigResource.Type.GROUP.id()));
    try {
      return MirrorResponses.await(
              client.<ListConfigResourcesResponse>sendToAny(
                  new ListConfigResourcesRequest.Builder(request)))
          .data()
          .configResources()
          .stream()
          .map(each -> each.resourceName())
          .filter(source.options().groupFilter());
    } catch (UnsupportedVersionException e) {
      return Stream.empty();
    }
  }

  /** Returns only the groups that have any. */
  private Map<String, Map<String, String>> overridesAtSource(Stream<String> groups) {
    List<String> ids = groups.filter(id -> !id.isEmpty()).distinct().toList();
    Map<String, Map<String, String>> overrides = new TreeMap<>();
    DescribedConfigs.atSource(client)
        .of(ConfigResource.Type.GROUP, ids, null)
        .forEach(
            (group, configs) ->
                configs.forEach(
                    (key, value) -> {
                      if (value.isOverride()) {
                        overrides
                            .computeIfAbsent(group, any -> new TreeMap<>())
                            .put(key, value.text());
                      }
                    }));
    return overrides;
  }

  OffsetCopier copier() {
    MirrorQuery all =
        MirrorQuery.report(source.name(), MirrorQuery.ALL_TOPICS, MirrorResponses.TIMEOUT_MS);
    return new OffsetCopier(
        source,
        client,
        context.brokers(),
        context.image(),
        () -> new MirrorSurvey(context, all).run(client));
  }
}
