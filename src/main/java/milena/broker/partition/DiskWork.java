package milena.broker.partition;

import java.io.IOException;

/** Disk work that may fail with an I/O error. */
@FunctionalInterface
public interface DiskWork {
  void run() throws IOException;
}
