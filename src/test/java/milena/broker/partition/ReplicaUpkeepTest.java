package milena.broker.partition;

import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import akka.actor.testkit.typed.Effect;
import akka.actor.testkit.typed.javadsl.BehaviorTestKit;
import java.util.List;
import java.util.Map;
import milena.common.config.BrokerConfig.Upkeep;
import milena.common.config.TestSettings;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class ReplicaUpkeepTest extends JUnitSuite {
  /** A timer without a delay sends as fast as it can, until the heap is full. */
  @Test
  public void pausesBetweenCheckpointsThatHaveNoInterval() {
    Upkeep upkeep =
        TestSettings.broker(Map.of("log.flush.offset.checkpoint.interval.ms", 0)).upkeep();
    ReplicaHost host =
        TestHosts.alone(1, new PartitionRegistry(), () -> 0, Runnable::run, directory -> {});
    List<Effect> effects =
        BehaviorTestKit.create(ReplicaUpkeep.create(host, null, upkeep)).getAllEffects();
    assertFalse(effects.isEmpty());
    for (Effect effect : effects) {
      if (effect instanceof Effect.TimerScheduled<?> timer) {
        assertTrue(timer.toString(), timer.delay().toMillis() > 0);
      }
    }
  }
}
