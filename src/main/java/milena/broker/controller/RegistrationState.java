package milena.broker.controller;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.replication.SettingsLease;
import org.apache.kafka.common.utils.Time;

/**
 * Holds this broker's epoch and fenced state, which are written by {@link BrokerLifecycle}.
 * Thread-safe.
 */
public final class RegistrationState {
  private static final long NO_EPOCH = -1;

  private final CompletableFuture<Long> unfenced = new CompletableFuture<>();
  private final SettingsLease lease = new SettingsLease();
  private final Stalls stalls = new Stalls(Time.SYSTEM::hiResClockMs);
  private volatile long epoch = NO_EPOCH;
  private volatile boolean fenced = true;
  private volatile boolean isControllerSilent;
  private volatile boolean hasReleased;

  /** The epoch of this incarnation, -1 before it is registered. */
  public long epoch() {
    return epoch;
  }

  /**
   * Whether the controller has fenced this broker or has not responded for a detection interval.
   */
  public boolean fenced() {
    return fenced;
  }

  /** Whether the controller has not responded for a detection interval. */
  public boolean isControllerSilent() {
    return isControllerSilent;
  }

  /** Whether this broker has released leader epochs, and has not seen them end. */
  public boolean hasReleased() {
    return hasReleased;
  }

  /** Renewed by this broker's heartbeats. */
  public SettingsLease lease() {
    return lease;
  }

  /** Reported by this broker's heartbeats. */
  public Stalls stalls() {
    return stalls;
  }

  /** Completes with the epoch when the controller first unfences this broker. */
  public CompletionStage<Long> whenActive() {
    return unfenced.minimalCompletionStage();
  }

  void registered(long brokerEpoch) {
    epoch = brokerEpoch;
    fenced = true;
  }

  void controllerSilent(boolean now) {
    isControllerSilent = now;
  }

  void hasReleased(boolean now) {
    hasReleased = now;
  }

  void fenced(boolean now) {
    fenced = now;
    if (!now) {
      unfenced.complete(epoch);
    }
  }
}
