package milena.log.segment;

import java.io.IOException;
import java.nio.file.Path;

/** Signals that a read needs an index to be rebuilt, which its thread must not wait for. */
public final class DamagedIndexException extends IOException {
  DamagedIndexException(Path index) {
    super(index + " is missing or damaged");
  }
}
