package milena.tiering.runtime.upkeep;

import static org.junit.Assert.assertEquals;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import milena.common.config.MirrorConfig;
import milena.metadata.ClusterEvent;
import milena.metadata.ClusterImage;
import milena.metadata.HiddenConfig;
import milena.metadata.Images;
import milena.metadata.MirrorOptions;
import milena.metadata.MirrorPolicy;
import milena.metadata.format.ImageCodec;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class StoredImageTest extends JUnitSuite {
  @Test
  public void aRestoreGetsOrdinaryTopicsAndNoSources() throws Exception {
    ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, "t");
    String mirror = new MirrorConfig("old", Uuid.ZERO_UUID, 0, 1_000_000).encode();
    MirrorPolicy policy =
        new MirrorPolicy(
            new MirrorOptions(".*", "", "", false, 0, Map.of(), 0, false), Set.of(), true);
    ClusterImage image =
        Images.withTopic(Images.brokers(1), "t", Images.partition(1))
            .apply(
                new ClusterEvent.ConfigsReplaced(
                    topic, Map.of(MirrorConfig.SETTING, mirror, "retention.ms", "5")))
            .apply(HiddenConfig.MIRROR_SOURCES.replacedBy(Map.of("old", "id")))
            .apply(HiddenConfig.mirrorSource("old").replacedBy(Optional.of(policy)));
    assertEquals(
        Map.of(topic, Map.of("retention.ms", "5")),
        ImageCodec.decode(StoredImage.encode(image)).configs());
  }
}
