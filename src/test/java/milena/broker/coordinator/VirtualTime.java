package milena.broker.coordinator;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Time;

/** A test's time, which both clocks show. */
public record VirtualTime(LongSupplier nowMs) implements Time {
  @Override
  public long milliseconds() {
    return nowMs.getAsLong();
  }

  @Override
  public long nanoseconds() {
    return TimeUnit.MILLISECONDS.toNanos(milliseconds());
  }

  @Override
  public void sleep(long ms) {
    throw new AssertionError("Coordinators never block");
  }

  @Override
  public void waitObject(Object monitor, Supplier<Boolean> condition, long deadlineMs) {
    throw new AssertionError("Coordinators never block");
  }
}
