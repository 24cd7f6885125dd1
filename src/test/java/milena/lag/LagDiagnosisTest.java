package milena.lag;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.List;
import milena.kafka.api.data.ConsumerStats;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** What a user reads about a slow consumer, for what its partitions' leaders have measured. */
public class LagDiagnosisTest extends JUnitSuite {
  private static final long NOW = 1_700_000_000_000L;

  private static ConsumerStats pace(
      long ageMs, long read, long written, long round, long paused, long disk, long inHand) {
    return new ConsumerStats(3, NOW - ageMs, 60_000, read, written, round, paused, disk, inHand, 0);
  }

  private static void says(String expected, ConsumerStats... paces) {
    assertEquals(expected, LagDiagnosis.of(List.of(paces), NOW).text());
  }

  @Test
  public void namesTheOneAtFault() {
    says(
        "behind by 4 min; reads 2.0 MB/s while 5.1 MB/s come in; its quota throttles it 60 % of"
            + " the time",
        pace(240_000, 2_000_000, 5_100_000, 400, 60, 0, 0));
    says(
        "behind by 2 h; reads 800 B/s while 0 B/s come in; it waits for the disk of broker 3 for 90 %"
            + " of the time",
        pace(7_300_000, 800, 0, 400, 0, 90, 0));
    says(
        "behind by 2 h; reads 0 B/s while 0 B/s come in; it waits for remote storage 100 % of"
            + " the time",
        new ConsumerStats(3, NOW - 7_300_000, 60_000, 0, 0, 0, 0, 0, 0, 100));
    says(
        "behind by 30 s; reads 2.0 kB/s while 5.0 kB/s come in; the application takes 900 ms between fetches",
        pace(30_000, 2_000, 5_000, 900, 0, 10, 5));
    says(
        "behind by 30 s; its client has fetched these records and is processing them",
        pace(30_000, 9_000, 5_000, 900, 0, 0, 80));
    says(
        "behind by 30 s with its commits, though it reads new records immediately",
        pace(30_000, 5_000, 5_000, 500, 0, 0, 100));
    says(
        "behind by 30 s; it has fetched nothing in the last 30 s",
        pace(30_000, 0, 5_000, 0, 0, 0, 0));
    says(
        "behind by 30 s; reads 9.0 kB/s while 5.0 kB/s come in; it catches up",
        pace(30_000, 9_000, 5_000, 90, 0, 0, 0));
  }

  @Test
  public void addsUpThePartitionsOfAConsumer() {
    says(
        "behind by 20 s; reads 3.0 kB/s while 9.0 kB/s come in; its quota throttles it 7 % of the"
            + " time",
        pace(10_000, 1_000, 4_000, 90, 7, 0, 0), pace(20_000, 2_000, 5_000, 90, 3, 0, 0));
  }

  @Test
  public void onlyThoseWhoWereMeasuredAndAreLateAreSlow() {
    assertTrue(LagDiagnosis.of(List.of(pace(2_000, 1, 1, 1, 0, 0, 0)), NOW).isSlow());
    assertFalse(LagDiagnosis.of(List.of(pace(200, 1, 1, 1, 0, 0, 0)), NOW).isSlow());
    ConsumerStats fresh = new ConsumerStats(3, NOW - 5_000, 100, 1, 1, 1, 1, 1, 1, 0);
    assertFalse(LagDiagnosis.of(List.of(fresh), NOW).isSlow());
  }
}
