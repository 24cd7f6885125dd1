package milena.broker.group;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;

import java.util.List;
import java.util.Map;
import milena.common.config.BrokerConfig;
import milena.common.config.TestSettings;
import milena.group.GroupPlugins;
import milena.group.message.CommittedOffset;
import milena.group.message.GroupEvent.OffsetStored;
import milena.metadata.ClusterImage;
import milena.metadata.EffectiveSettings;
import milena.metadata.ImageSource;
import milena.metadata.Rollback;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Time;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** When a group's offsets may expire. */
public class StoredGroupTest extends JUnitSuite {
  private static final BrokerConfig CONFIG =
      TestSettings.broker(Map.of("offsets.retention.check.interval.ms", 1));

  private ClusterImage image =
      ClusterImage.EMPTY.applyAll(Rollback.declare(ClusterImage.EMPTY, 0, 0, "it was restored"));

  private final ImageSource images =
      new ImageSource() {
        @Override
        public ClusterImage current() {
          return image;
        }

        @Override
        public Subscription subscribe(Listener listener) {
          throw new UnsupportedOperationException();
        }
      };

  @Test
  public void offsetsExpireOnlyOnceARollbackIsAccepted() {
    GroupContext context =
        new GroupContext(
            Time.SYSTEM,
            images,
            new EffectiveSettings(CONFIG, null),
            new GroupCounters(),
            GroupPlugins.BUILT_IN,
            nowMs -> true);
    StoredGroup group = new StoredGroup("g", CONFIG.groups(), context);
    var old = new CommittedOffset(7, -1, "", 1, CommittedOffset.NEVER, new Uuid(7, 7));
    group.load(new OffsetStored("t", 0, old), 0);
    group.started();
    assertEquals(List.of(), recordsOfNextCheck(group));

    image = image.apply(Rollback.of(image).accepted());
    assertFalse(recordsOfNextCheck(group).isEmpty());
  }

  private static List<?> recordsOfNextCheck(StoredGroup group) {
    while (Time.SYSTEM.hiResClockMs() < group.nextDeadlineMs()) {
      Time.SYSTEM.sleep(1);
    }
    return group.tick(0).records();
  }
}
