package milena.it.mirror;

import static org.junit.Assert.assertEquals;

import java.util.Map;
import milena.it.fixture.RegistryNode;
import milena.it.fixture.ToolProcess;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.apache.kafka.common.TopicPartition;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** A standby cluster serves the mirrored schemas, and takes them over after the promotion. */
@Category(Slow.class)
public class MirroredSchemasIT extends JUnitSuite {

  private static final TopicPartition SCHEMAS = new TopicPartition("_schemas", 0);

  @Rule public final MirrorClusters clusters = new MirrorClusters();

  @Test
  public void theStandbyIsReadOnlyUntilItIsPromotedAndOwnsTheTopic() throws Exception {
    MilenaCluster old = clusters.milena(MilenaCluster.builder().nodes(1).schemas());
    MilenaCluster standby = clusters.milena(MilenaCluster.builder().nodes(1).schemas());
    MirrorSide side = clusters.side(standby.bootstrapServers());
    RegistryNode registry = new RegistryNode(standby.node(1));
    assertEquals(1, new RegistryNode(old.node(1)).register("a", "A"));
    clusters.defineSource("old", Map.of("bootstrap.servers", old.bootstrapServers()));
    side.mirror("start", "old", "--topics", SCHEMAS.topic()).succeeded();
    side.awaitEnd(SCHEMAS, 1);
    registry.assertHas(1, "A");
    assertEquals(42205, errorOfNewSchema(registry));
    side.mirror("promote", "old", "--all", "--force", "--dry-run")
        .printed("milena.schema.owned=true");

    ToolProcess.milena(
            "",
            "configs",
            "set",
            "topic",
            SCHEMAS.topic(),
            "milena.schema.owned=true",
            "-b",
            standby.bootstrapServers())
        .succeeded();
    assertEquals(42205, errorOfNewSchema(registry));

    side.mirror("promote", "old", "--all", "--force").succeeded();
    assertEquals(1_000_002, registry.register("b", "B"));
    assertEquals(1_000_003, registry.register("c", "C"));
    registry.assertHas(1, "A");

    MirrorCommandsIT.run(
            side, "configs", "set", "topic", SCHEMAS.topic(), "milena.schema.owned=false")
        .succeeded();
    side.mirror("recopy", "old", "--topics", SCHEMAS.topic(), "--yes").succeeded();
    side.awaitEnd(SCHEMAS, 1);
    MirrorCommandsIT.run(
            side, "configs", "set", "topic", SCHEMAS.topic(), "milena.schema.owned=true")
        .succeeded();
    side.mirror("promote", "old", "--all", "--force").succeeded();
    assertEquals(2_000_002, registry.register("d", "D"));
  }

  private static int errorOfNewSchema(RegistryNode registry) {
    return RegistryNode.errorOf(
        registry.send("POST", "/subjects/b/versions", Map.of("schema", RegistryNode.schema("B"))));
  }
}
