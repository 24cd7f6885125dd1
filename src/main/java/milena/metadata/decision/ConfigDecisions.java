package milena.metadata.decision;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.common.Outcome;
import milena.common.config.ConfigRules;
import milena.metadata.AlteredConfig;
import milena.metadata.ClusterImage;
import milena.metadata.ConfigChange;
import milena.metadata.ConfigVerdict;
import milena.metadata.TieredTopics;
import milena.metadata.ownership.RemoteMetadataTopic;
import milena.metadata.ownership.TopicOwnership;
import milena.metadata.ownership.ValidationSupport;
import org.apache.kafka.common.config.ConfigResource;

/** Decides changes of dynamic settings. Each resource gets all of its changes or none. */
public record ConfigDecisions(ConfigRules rules, ElectionRules elections, Policies policies) {

  /** One result for each change, in order. */
  public Proposal<List<AlteredConfig>> alter(ClusterImage image, List<ConfigChange> changes) {
    MetadataDelta delta = new MetadataDelta(image);
    List<AlteredConfig> responses = new ArrayList<>(changes.size());
    for (ConfigChange change : changes) {
      ClusterImage before = delta.image();
      ConfigVerdict verdict = ConfigVerdict.of(rules, before, change);
      Outcome outcome = verdict.outcome();
      if (outcome.ok()) {
        outcome = KeyDecisions.check(before, change.resource(), verdict.settings());
      }
      if (outcome.ok()) {
        outcome = CordonDecisions.check(before, change.resource(), verdict.settings());
      }
      if (outcome.ok()) {
        outcome = TopicOwnership.check(before, change.resource(), verdict.settings());
      }
      if (outcome.ok()) {
        outcome = RemoteMetadataTopic.check(before, change.resource(), verdict.settings());
      }
      if (outcome.ok() && change.resource().type() == ConfigResource.Type.TOPIC) {
        outcome =
            ValidationSupport.check(before, before.config(change.resource()), verdict.settings());
      }
      if (outcome.ok()) {
        outcome = policies.onAlteration(change.resource(), altered(change, verdict));
      }
      if (outcome.ok()) {
        KeyDecisions.prepare(delta, change.resource(), verdict.settings());
        TieredTopics.nextTierEpoch(before, change.resource(), verdict.settings())
            .ifPresent(delta::add);
        if (delta.replaceConfig(change.resource(), verdict.settings())) {
          new PartitionSweep(elections, delta).settingsChangedSince(before);
        }
      }
      responses.add(new AlteredConfig(change.resource(), outcome));
    }
    return delta.propose(List.copyOf(responses));
  }

  /** The settings that the change names, with their new values. */
  private static Map<String, String> altered(ConfigChange change, ConfigVerdict verdict) {
    Map<String, String> altered = new HashMap<>();
    change.ops().forEach(op -> altered.put(op.name(), verdict.settings().get(op.name())));
    return altered;
  }
}
