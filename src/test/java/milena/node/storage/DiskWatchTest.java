package milena.node.storage;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import milena.common.Problem;
import milena.common.Problems;
import milena.log.disk.DiskSpace;
import milena.log.journal.JournalReplay;
import milena.simulation.disk.MemoryDisk;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

public class DiskWatchTest extends JUnitSuite {
  private static final Path DATA = Path.of("/data");
  private static final long MIB = 1 << 20;

  @Rule public final TemporaryFolder directory = new TemporaryFolder();

  private final Problems problems = new Problems(1);
  private final DiskWatch disks = new DiskWatch(problems);

  private List<Problem.Kind> after(long freeMib, long totalMib) {
    disks.space(DATA, new DiskSpace.Usage(freeMib * MIB, totalMib * MIB));
    return problems.all().stream().map(Problem::kind).toList();
  }

  @Test
  public void aDiskIsNearlyFullUntilItClearlyHasRoom() {
    assertEquals(List.of(), after(60, 1_000));
    assertEquals(List.of(Problem.Kind.DISK_LOW), after(40, 1_000));
    assertEquals(List.of(Problem.Kind.DISK_LOW), after(60, 1_000));
    assertEquals(List.of(), after(90, 1_000));
  }

  @Test
  public void aKeptJournalIsReportedUntilItIsDeleted() throws IOException {
    Path kept = directory.newFile(JournalReplay.KEPT_FILE).toPath();
    disks.checkKeptJournal(kept.getParent());
    assertTrue(after(90, 1_000).contains(Problem.Kind.DATA_AT_RISK));
    Files.delete(kept);
    disks.checkKeptJournal(kept.getParent());
    assertFalse(after(90, 1_000).contains(Problem.Kind.DATA_AT_RISK));
  }

  @Test
  public void aSmallShareOfALargeDiskIsEnough() {
    assertEquals(List.of(), after(2_000, 1_000_000));
  }

  @Test
  public void aDiskOfUnknownSizeIsNoProblem() {
    assertEquals(List.of(), after(0, 0));
  }

  @Test
  public void tellsAFullDiskFromABrokenOneInAnyLanguage() throws IOException {
    MemoryDisk full = new MemoryDisk();
    full.leaveFree(1000);
    Files.write(full.getPath("/segment"), new byte[1000]);
    disks.failed(full.getPath("/"), "It is offline", new IOException("Kein Speicherplatz"));
    disks.failed(
        new MemoryDisk().getPath("/other"), "It is offline", new IOException("E/A-Fehler"));
    String both = Problem.encode(problems.all());
    assertTrue(both, both.matches("(?s).*is full.*Free space.*\n.*has failed.*Repair it.*"));
  }
}
