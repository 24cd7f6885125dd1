package milena.encryption.runtime;

import static milena.common.config.LogConfig.ENCRYPTION_KEY;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.Map;
import java.util.Set;
import milena.metadata.ClusterEvent.ConfigsReplaced;
import milena.metadata.ClusterImage;
import milena.metadata.Images;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** When the warning about a topic that has lost its key ends. */
public class PlainTopicsTest extends JUnitSuite {
  private static final String TOPIC = "cards";
  private static final long HOUR_MS = 3_600_000;
  private static final ClusterImage PLAIN =
      Images.withTopic(Images.brokers(1), TOPIC, Images.partition(1));

  private final PlainTopics topics = new PlainTopics();

  @Test
  public void theEmptyValueEndsTheWarningThatAdvisesIt() {
    assertFalse(warns(withKey("shop-1"), 0));
    assertTrue(warns(PLAIN, 1));
    assertFalse(warns(withKey(""), 2));
  }

  @Test
  public void anExplicitSwitchIsShownForAnHour() {
    assertFalse(warns(withKey("shop-1"), 0));
    assertTrue(warns(withKey(""), 1));
    assertTrue(warns(withKey(""), HOUR_MS));
    assertFalse(warns(withKey(""), HOUR_MS + 2));
  }

  @Test
  public void aNewTopicDoesNotInheritTheWarning() {
    assertFalse(warns(withKey("shop-1"), 0));
    assertTrue(warns(PLAIN, 1));
    assertFalse(warns(Images.brokers(1), 2));
    assertFalse(topics.review(PLAIN, false, Set.of(), 3).isPresent());
  }

  private boolean warns(ClusterImage image, long nowMs) {
    return topics.review(image, false, Set.of(TOPIC), nowMs).isPresent();
  }

  private static ClusterImage withKey(String name) {
    ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, TOPIC);
    return PLAIN.apply(new ConfigsReplaced(topic, Map.of(ENCRYPTION_KEY, name)));
  }
}
