package milena.log.journal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import milena.log.disk.DurableFiles;
import milena.log.disk.JournalMark;
import milena.log.disk.LogDirectory;

/** Fsyncs the segments that have entries in a full journal file, so that it can be overwritten. */
public record JournalCheckpoint(Path logDirectory, Set<JournalMark> marks) {

  /** Blocks. Any thread may run it. */
  public void force() throws IOException {
    for (JournalMark mark : marks) {
      DurableFiles.forceFile(mark.segment());
    }
    // A deleted topic or a stray directory may be needed again. This comes second, so that a
    // directory that is renamed meanwhile is found under one of its names.
    for (JournalMark renamed : JournalReplay.marksIn(logDirectory, LogDirectory::isRenamed)) {
      DurableFiles.forceFile(renamed.segment());
    }
  }
}
