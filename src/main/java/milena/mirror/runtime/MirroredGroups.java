package milena.mirror.runtime;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import milena.metadata.mirror.MirrorSource;
import milena.mirror.api.MirrorQuery;
import milena.mirror.core.Difference;
import milena.mirror.core.Differences;
import milena.mirror.runtime.offsets.DestinationGroups;
import milena.mirror.runtime.offsets.GroupDifferences;
import milena.mirror.runtime.offsets.OffsetCopier;
import milena.mirror.runtime.offsets.SourceGroup;
import milena.mirror.runtime.source.MirrorResponses;
import milena.mirror.runtime.source.SourceClient;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.requests.ListConfigResourcesRequest;
import org.apache.kafka.common.requests.ListConfigResourcesResponse;

/** Copies and compares a source's groups. The methods block, and throw a KafkaException. */
record MirroredGroups(MirrorContext context, MirrorSource source, SourceClient client) {
  Set<String> moved() {
    return new DestinationGroups(context.brokers(), context.image()).movedFrom(source);
  }

  /** Copies all offsets, and returns those that differ. */
  List<Difference> copyAll() {
    Differences found = new Differences();
    copier(new GroupDifferences(found, any -> true, false)).copyAll();
    return found.list().stream().filter(each -> each.stops(false)).toList();
  }

  /** Copies all offsets, adds what still differs, and returns the number of groups. */
  int compare(Predicate<String> isRequested, Differences found) {
    OffsetCopier copier = copier(new GroupDifferences(found, isRequested, false));
    copier.copyAll();
    Map<String, Map<String, String>> overrides =
        overridesAtSource(
            Stream.concat(
                copier.listed().stream().filter(SourceGroup::mayHaveConfigs).map(SourceGroup::id),
                configuredAtSource()));
    var own =
        DescribedConfigs.here(context).of(ConfigResource.Type.GROUP, overrides.keySet(), null);
    overrides.forEach(
        (group, configs) -> {
          if (configs.keySet().stream()
                  .map(own.getOrDefault(group, Map.of())::get)
                  .anyMatch(value -> value != null && !value.isOverride())
              && !copier.readsOnlyOtherTopics(group)) {
            found.add(
                Difference.Kind.GROUP_STATE,
                group,
                "groups have configs only at the source: %s. 'milena mirror wait' copies them when a group moves; on a standby, use 'milena configs set group'.");
          }
        });
    return copier.listed().size();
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
  Map<String, Map<String, String>> overridesAtSource(Stream<String> groups) {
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

  OffsetCopier copier(GroupDifferences found) {
    MirrorQuery all =
        MirrorQuery.report(source.name(), MirrorQuery.ALL_TOPICS, MirrorResponses.TIMEOUT_MS);
    return new OffsetCopier(
        source,
        client,
        context.brokers(),
        context.image(),
        () -> new MirrorSurvey(context, all).run(client),
        found);
  }
}
