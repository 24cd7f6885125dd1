package milena.tiering.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Random;
import milena.power.Disk;

/** Objects are put into a folder. After a loss of power each is whole, and there if it was put. */
public final class DirectoryStory {
  private static final List<String> KEYS = List.of("c/t/0/a", "c/t/0/b", "c/t/1/a", "d");

  private DirectoryStory() {}

  public static void run(Disk disk, Random random) throws IOException {
    ObjectStore store = new DirectoryObjects(disk.root());
    for (int i = 0; i < KEYS.size(); i++) {
      store.put(KEYS.get(i), ObjectStore.Content.of(KEYS.get(i).getBytes(UTF_8)));
      List<String> stored = KEYS.subList(0, i + 1);
      disk.promise("the put of " + KEYS.get(i), root -> check(new DirectoryObjects(root), stored));
    }
  }

  private static void check(ObjectStore store, List<String> stored) throws IOException {
    for (String key : KEYS) {
      try {
        assertEquals(key, new String(store.get(key, 0, 100), UTF_8));
      } catch (StoreException.Missing e) {
        assertTrue(key + " is lost", !stored.contains(key));
      }
    }
  }
}
