package milena.mirror.runtime;

import static milena.mirror.runtime.source.MirrorResponses.await;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import milena.common.config.LogConfig;
import milena.common.config.MirrorConfig;
import milena.metadata.ClusterImage;
import milena.metadata.decision.MirrorDecisions;
import milena.metadata.mirror.MirrorSource;
import milena.metadata.mirror.MirrorTopic;
import milena.metadata.ownership.TopicOwnership;
import milena.mirror.core.Difference.Kind;
import milena.mirror.core.Differences;
import milena.mirror.runtime.DescribedConfigs.Value;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.requests.DescribeClientQuotasRequest;
import org.apache.kafka.common.requests.DescribeClientQuotasResponse;
import org.apache.kafka.common.requests.DescribeUserScramCredentialsRequest;
import org.apache.kafka.common.requests.DescribeUserScramCredentialsResponse;

/** Compares what surrounds the records: topic settings, schemas, users and quotas. It blocks. */
record SettingsComparison(
    MirrorContext context,
    ClusterImage image,
    MirrorSource source,
    SourceQueries queries,
    Differences found) {
  /** Their defaults differ between clusters, and decide whether a record is accepted. */
  private static final Set<String> COMPARED_DEFAULTS =
      Set.of(
          "message.timestamp.after.max.ms",
          "message.timestamp.before.max.ms",
          "min.insync.replicas");

  void compareSettings(TopicComparison topics) {
    List<String> names = topics.mirrors().stream().map(MirrorTopic::name).toList();
    var own = DescribedConfigs.here(context).of(ConfigResource.Type.TOPIC, names, null);
    var atSource =
        DescribedConfigs.atSource(queries.client()).of(ConfigResource.Type.TOPIC, names, null);
    for (String topic : names) {
      Map<String, Value> ours = own.getOrDefault(topic, Map.of());
      Map<String, Value> theirs = atSource.getOrDefault(topic, Map.of());
      if (ours.isEmpty()) {
        throw new KafkaException("this cluster does not describe " + topic);
      } else if (theirs.isEmpty()) {
        found.add(
            Kind.SETTING,
            topic,
            "the source does not reveal the settings of %s, so they are not compared.");
      }
      compareRetention(topic, ours, theirs);
      theirs.forEach(
          (key, value) -> {
            String here = textOf(ours, key, "");
            boolean matters =
                value.isOverride()
                    || COMPARED_DEFAULTS.contains(key)
                    || MirrorConfig.COPIED_SETTINGS.contains(key)
                    || key.equals(LogConfig.ENCRYPTION_KEY);
            if (matters && !here.equals(value.text())) {
              found.add(
                  Kind.SETTING,
                  topic,
                  "%s is '%s' at the source, but '%s' here, in %%s."
                      .formatted(key, value.text(), here));
            }
          });
      int theirFactor =
          queries.metadata().data().topics().find(topic).partitions().stream()
              .mapToInt(each -> each.replicaNodes().size())
              .min()
              .orElse(0);
      int ourFactor = image.topic(topic).partition(0).replicas().size();
      if (ourFactor < theirFactor) {
        found.add(
            Kind.SETTING,
            topic,
            "the replication factor is %d at the source, but %d here, in %%s."
                .formatted(theirFactor, ourFactor));
      }
    }
  }

  /** A source that doesn't reveal its settings may keep everything. */
  private void compareRetention(String topic, Map<String, Value> ours, Map<String, Value> theirs) {
    MirrorDecisions.KEEP_EVERYTHING.forEach(
        (key, unlimited) -> {
          if (!MirrorTopic.keepsLess(
              key, textOf(ours, key, unlimited), textOf(theirs, key, unlimited))) {
            return;
          }
          if (source.promoted().contains(topic)) {
            found.add(
                Kind.PROMOTED_RETENTION,
                topic,
                "the retention or cleanup policy of %s deletes records that the source may keep. Unless that is intended, change it now.");
          } else {
            found.add(
                Kind.RETENTION,
                topic,
                "after a promotion, the settings of %s would delete records that the source may keep. 'milena mirror describe' says why they are not copied; 'milena mirror recopy' starts with the source's.");
          }
        });
  }

  private static String textOf(Map<String, Value> settings, String key, String fallback) {
    return settings.containsKey(key) ? settings.get(key).text() : fallback;
  }

  void compareSchemas(TopicComparison topics) {
    String topic = LogConfig.SCHEMAS_TOPIC;
    if (queries.shows(topic) && !source.options().topicFilter().test(topic)) {
      found.add(
          Kind.SCHEMAS,
          topic,
          "the source has the schemas of a registry in %s, which is not selected. Records may be unreadable without them.");
    } else if (source.topic(image, topic).isPresent()
        && topics.includes(topic)
        && !TopicOwnership.isOwned(image, topic)) {
      found.add(
          Kind.SCHEMAS,
          topic,
          "Milena's schema registry rejects new schemas until it owns %s. After the promotion, stop the old registry, and run 'milena configs set topic %s milena.schema.owned=true'.");
    }
  }

  void compareUsers() {
    // Kafka never responds if it rejects a request with null for all users.
    DescribeUserScramCredentialsRequestData all =
        new DescribeUserScramCredentialsRequestData().setUsers(List.of());
    Set<String> users =
        usersIn(
            await(
                    queries
                        .client()
                        .<DescribeUserScramCredentialsResponse>sendToAny(
                            new DescribeUserScramCredentialsRequest.Builder(all)))
                .data());
    users.removeAll(
        usersIn(
            (DescribeUserScramCredentialsResponseData)
                await(context.brokers().call(context.nodeId(), all, (short) 0))));
    users.forEach(
        user ->
            found.add(
                Kind.ACCESS,
                user,
                "users exist only at the source: %s. Their passwords can't be copied."));
  }

  private static Set<String> usersIn(DescribeUserScramCredentialsResponseData response) {
    Errors.forCode(response.errorCode()).maybeThrow();
    return response.results().stream()
        .map(each -> each.user())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  void compareQuotas() {
    Set<String> quotas =
        quotasIn(
            await(
                    queries
                        .client()
                        .<DescribeClientQuotasResponse>sendToAny(
                            new DescribeClientQuotasRequest.Builder(ClientQuotaFilter.all())))
                .data());
    quotas.removeAll(
        quotasIn(
            (DescribeClientQuotasResponseData)
                await(
                    context
                        .brokers()
                        .call(
                            context.nodeId(), new DescribeClientQuotasRequestData(), (short) 1))));
    quotas.forEach(quota -> found.add(Kind.ACCESS, quota, "quotas exist only at the source: %s."));
  }

  private static Set<String> quotasIn(DescribeClientQuotasResponseData response) {
    Errors.forCode(response.errorCode()).maybeThrow();
    Set<String> quotas = new TreeSet<>();
    for (var entry : response.entries()) {
      String entity =
          entry.entity().stream()
              .map(
                  part ->
                      part.entityType() + "=" + Objects.toString(part.entityName(), "<default>"))
              .sorted()
              .collect(Collectors.joining(" "));
      entry.values().forEach(value -> quotas.add(value.key() + " of " + entity));
    }
    return quotas;
  }
}
