package milena.chaos;

import static org.junit.Assert.assertEquals;

import java.util.List;
import milena.chaos.ChangelogHistory.Entry;
import milena.chaos.Finding.Kind;
import org.junit.Before;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** The checker must find what it is there for, and allow compaction and retention. */
public class ChangelogHistoryTest extends JUnitSuite {
  private static final Entry REPLACED = new Entry(0, 7, 1, 0);
  private static final Entry OLD = new Entry(1, 8, 2, 0);
  private static final Entry YOUNG = new Entry(2, 7, 3, 1_000);

  private final History history = new History();
  private final ChangelogHistory changelog = new ChangelogHistory(history, "t-0");

  @Before
  public void write() {
    for (Entry entry : List.of(REPLACED, OLD, YOUNG)) {
      changelog.sending(entry.key(), entry.number());
      changelog.acknowledged(entry);
    }
  }

  @Test
  public void replacedAndExpiredRecordsMayBeGone() {
    assertEquals(List.of(), findings(1_000, OLD, YOUNG));
    assertEquals(List.of(), findings(ChangelogHistory.RETENTION_MS, YOUNG));
  }

  @Test
  public void findsALostLastValue() {
    assertEquals(List.of(Kind.LOST), findings(1_000, REPLACED, OLD));
  }

  @Test
  public void findsARecordAtAnotherOffset() {
    assertEquals(
        List.of(Kind.INCONSISTENT_OFFSET, Kind.DISORDER),
        findings(1_000, new Entry(0, 8, 2, 0), OLD, YOUNG));
  }

  private List<Kind> findings(long nowMs, Entry... there) {
    ChangelogHistory.Scan scan = changelog.scan(nowMs);
    List.of(there).forEach(scan::read);
    scan.end(nowMs);
    return history.findings().stream().map(Finding::kind).toList();
  }
}
