package milena.broker.partition;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import milena.common.config.BrokerConfig.Upkeep;

/**
 * Holds the current log maintenance settings, which may change while the node runs. This class is
 * thread-safe.
 */
public final class UpkeepSettings {
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private volatile Upkeep current;

  public UpkeepSettings(Upkeep current) {
    this.current = current;
  }

  Upkeep current() {
    return current;
  }

  /** Calls the listener after each change, on any thread; it must not block. */
  void onChange(Runnable listener) {
    listeners.add(listener);
  }

  /** Applies new settings. */
  public void change(Upkeep changed) {
    current = changed;
    listeners.forEach(Runnable::run);
  }
}
