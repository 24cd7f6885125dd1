package milena.tiering.store;

import java.io.IOException;

/** Represents a blocking step that has no result. */
@FunctionalInterface
public interface StoreAction {
  void run() throws IOException;
}
