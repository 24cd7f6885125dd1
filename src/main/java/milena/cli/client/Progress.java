package milena.cli.client;

import java.io.PrintWriter;
import java.util.Locale;

/**
 * Prints a progress line once a second, if {@code bin/milena} found that standard error is a
 * terminal.
 */
public final class Progress {
  private static final long EVERY_NS = 1_000_000_000;

  private final boolean shown = Boolean.getBoolean("milena.progress");
  private final PrintWriter err;

  private final long startNs = System.nanoTime();
  private long lastNs = startNs;
  private long count;
  private boolean printed;

  public Progress(PrintWriter err) {
    this.err = err;
  }

  /** Counts one more record. */
  public void step() {
    count++;
    // Read the clock only every 256 steps.
    if (shown && (count & 0xff) == 0) {
      long now = System.nanoTime();
      if (now - lastNs >= EVERY_NS) {
        lastNs = now;
        double rate = count * 1e9 / (now - startNs);
        err.printf(Locale.ROOT, "\r%,d records, %,.0f/s   ", count, rate);
        err.flush();
        printed = true;
      }
    }
  }

  public long count() {
    return count;
  }

  /** Ends the progress line. */
  public void end() {
    if (printed) {
      err.print("\r\u001b[K");
      err.flush();
    }
  }
}
