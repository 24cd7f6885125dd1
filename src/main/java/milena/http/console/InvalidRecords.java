package milena.http.console;

import java.util.Map;
import java.util.Optional;
import milena.common.ValidationConfig;
import milena.metadata.TopicImage;
import milena.schemas.api.ValidationFailures;
import milena.schemas.api.ValidationFailuresQuery;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Describes the records of a topic that failed schema validation since its brokers started.
 *
 * @param rejected false if the topic now stores such records and only counts them
 */
record InvalidRecords(long count, String lastReason, long lastTimeMs, boolean rejected) {

  /** Returns nothing if there are none, validation is off, or the user may not read the topic. */
  static Optional<InvalidRecords> of(ClusterAccess cluster, TopicImage topic) {
    Map<String, String> configs =
        cluster.image().config(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()));
    if (!ValidationConfig.isOn(configs)
        || !cluster.may(AclOperation.READ, ResourceType.TOPIC, topic.name())) {
      return Optional.empty();
    }
    Optional<ValidationFailures.Tally> sum =
        BrokerQueries.one(
            ValidationFailuresQuery.send(
                topic.name(),
                BrokerQueries.live(cluster.image()),
                BrokerQueries.withShortTimeout(cluster)));
    boolean rejects = ValidationConfig.of(configs).rejects();
    return sum.map(
        each -> new InvalidRecords(each.records(), each.lastReason(), each.lastTimeMs(), rejects));
  }
}
