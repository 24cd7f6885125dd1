package milena.broker.throttle;

import milena.common.config.ThrottleConfig.Windows;

public final class TestThrottles {
  private TestThrottles() {}

  /** A throttle without a limit. */
  public static ReplicationThrottle off() {
    return new ReplicationThrottle(new Windows(1, 1), () -> 0);
  }
}
