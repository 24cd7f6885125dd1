package milena.metadata.decision;

import static org.junit.Assert.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import milena.common.Outcome;
import milena.common.config.ConfigRules;
import milena.metadata.AlteredConfig;
import milena.metadata.ClusterEvent;
import milena.metadata.ClusterImage;
import milena.metadata.ConfigChange;
import milena.metadata.ConfigChange.Kind;
import milena.metadata.ConfigChange.Op;
import milena.metadata.Images;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Changes of dynamic settings. */
public class ConfigDecisionsTest extends JUnitSuite {
  private static final ConfigResource TOPIC = new ConfigResource(ConfigResource.Type.TOPIC, "t");

  /** Knows one list, whose default is "x,y", and refuses the value "bad". */
  private static final ConfigRules RULES =
      new ConfigRules() {
        @Override
        public Outcome validate(
            ConfigResource resource,
            Map<String, String> settings,
            Function<ConfigResource, Map<String, String>> stored) {
          return settings.containsValue("bad")
              ? Outcome.of(Errors.INVALID_CONFIG, "bad")
              : Outcome.SUCCESS;
        }

        @Override
        public boolean isList(ConfigResource.Type type, String name) {
          return name.equals("list");
        }

        @Override
        public String defaultValue(ConfigResource.Type type, String name) {
          return "x,y";
        }
      };

  private final ConfigDecisions decisions =
      new ConfigDecisions(RULES, new ElectionRules(1, false), Policies.NONE);
  private final ClusterImage image =
      Images.withTopic(Images.brokers(1), "t", Images.partition(1))
          .apply(new ClusterEvent.ConfigsReplaced(TOPIC, Map.of("a", "1", "b", "2")));

  private void assertBecomes(Map<String, String> expected, boolean replace, Op... ops) {
    Proposal<List<AlteredConfig>> decision =
        decisions.alter(image, List.of(new ConfigChange(TOPIC, replace, List.of(ops))));
    assertEquals(Errors.NONE, decision.reply().get(0).outcome().toError());
    assertEquals(expected, Images.after(image, decision).config(TOPIC));
  }

  private void assertRejected(Errors error, ConfigResource resource, Op... ops) {
    Proposal<List<AlteredConfig>> decision =
        decisions.alter(image, List.of(new ConfigChange(resource, false, List.of(ops))));
    assertEquals(error, decision.reply().get(0).outcome().toError());
    assertEquals(List.of(), decision.events());
  }

  @Test
  public void singleSettingsChange() {
    assertBecomes(Map.of("a", "3", "b", "2"), false, new Op("a", Kind.SET, "3"));
    assertBecomes(Map.of("b", "2"), false, new Op("a", Kind.DELETE, null));
    assertBecomes(Map.of("a", "1", "b", "2"), false, new Op("none", Kind.DELETE, null));
  }

  @Test
  public void alterConfigsReplacesAllSettings() {
    assertBecomes(Map.of("c", "3"), true, new Op("c", Kind.SET, "3"));
    assertBecomes(Map.of(), true);
  }

  @Test
  public void appendAndSubtractStartFromTheEffectiveList() {
    assertBecomes(
        Map.of("a", "1", "b", "2", "list", "x,y,z"), false, new Op("list", Kind.APPEND, "z,x"));
    assertBecomes(
        Map.of("a", "1", "b", "2", "list", "y"), false, new Op("list", Kind.SUBTRACT, "x,q"));
    assertRejected(Errors.INVALID_CONFIG, TOPIC, new Op("a", Kind.APPEND, "z"));
  }

  @Test
  public void aListHoldsEachEntryOnce() {
    assertBecomes(
        Map.of("a", "1", "b", "2", "list", "p,q"),
        false,
        new Op("list", Kind.SET, "p, q,p"),
        new Op("list", Kind.APPEND, " q"));
  }

  @Test
  public void anInvalidSettingAffectsOnlyItsResource() {
    ConfigResource cluster = new ConfigResource(ConfigResource.Type.BROKER, "");
    Proposal<List<AlteredConfig>> decision =
        decisions.alter(
            image,
            List.of(
                new ConfigChange(
                    TOPIC,
                    false,
                    List.of(new Op("a", Kind.SET, "3"), new Op("b", Kind.SET, "bad"))),
                new ConfigChange(cluster, false, List.of(new Op("c", Kind.SET, "4")))));
    assertEquals(
        List.of(Errors.INVALID_CONFIG, Errors.NONE),
        decision.reply().stream().map(altered -> altered.outcome().toError()).toList());
    ClusterImage after = Images.after(image, decision);
    assertEquals(image.config(TOPIC), after.config(TOPIC));
    assertEquals(Map.of("c", "4"), after.config(cluster));
  }

  @Test
  public void missingResourcesHaveNoSettings() {
    Op op = new Op("a", Kind.SET, "1");
    assertRejected(
        Errors.UNKNOWN_TOPIC_OR_PARTITION,
        new ConfigResource(ConfigResource.Type.TOPIC, "none"),
        op);
    assertRejected(
        Errors.BROKER_ID_NOT_REGISTERED, new ConfigResource(ConfigResource.Type.BROKER, "9"), op);
    assertRejected(Errors.INVALID_REQUEST, new ConfigResource(ConfigResource.Type.BROKER, "x"), op);
  }

  @Test
  public void aChangeThatChangesNothingCommitsNothing() {
    Proposal<List<AlteredConfig>> decision =
        decisions.alter(
            image, List.of(new ConfigChange(TOPIC, false, List.of(new Op("a", Kind.SET, "1")))));
    assertEquals(List.of(), decision.events());
  }
}
