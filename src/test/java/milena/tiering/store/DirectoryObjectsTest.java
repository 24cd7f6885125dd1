package milena.tiering.store;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.Assert;
import org.junit.Test;
import org.junit.function.ThrowingRunnable;

public class DirectoryObjectsTest extends ObjectStoreContract {
  private Path root;

  @Override
  ObjectStore emptyStore() throws IOException {
    root = folder.newFolder().toPath();
    return new DirectoryObjects(root);
  }

  @Test
  public void anObjectOfSeveralPartsComesBackWhole() throws IOException {
    byte[] large = new byte[33 << 20];
    new Random(2).nextBytes(large);
    store.put("a", ObjectStore.Content.of(large));
    Assert.assertArrayEquals(large, store.get("a", 0, large.length));
  }

  @Test
  public void aMissingRootIsAwayAndIsNotCreated() throws IOException {
    Files.delete(root);
    assertAway("the directory doesn't exist (create it, or mount its disk)");
    assertFalse(Files.exists(root));
  }

  @Test
  public void anEmptyDirectoryInTheRootsPlaceIsAwayUntilTheRootReturns() throws IOException {
    store.put("a/b", text("b"));
    Path unmounted = Files.move(root, root.resolveSibling("unmounted"));
    Files.createDirectory(root);
    assertAway("an empty directory has taken its place (mount its disk again)");
    Files.delete(root);
    Files.move(unmounted, root);
    assertEquals(List.of("b"), store.list("a/"));
  }

  private void assertAway(String reason) {
    List<ThrowingRunnable> calls =
        List.of(
            () -> store.list("a/"),
            () -> store.put("a/b", text("")),
            () -> store.get("a/b", 0, 1),
            () -> read(store, "a/b", 0, 1),
            () -> store.delete("a/b"));
    calls.forEach(
        call -> assertEquals(reason, Assert.assertThrows(StoreException.class, call).getMessage()));
  }

  @Test
  public void remainsOfPutsAreNotListedAndGoWhenTheyAreOld() throws IOException {
    Path old =
        Files.setLastModifiedTime(Files.createFile(root.resolve(".put-1")), FileTime.fromMillis(0));
    Path anotherNodes = Files.createFile(root.resolve(".put-2"));
    store.put("a", text(""));
    assertEquals(List.of("a"), store.list(""));
    assertFalse(Files.exists(old));
    assertTrue(Files.exists(anotherNodes));
  }

  @Test
  public void aPutThatFailsLeavesNothing() {
    Assert.assertThrows(
        IOException.class, () -> store.put("a/b", content(1, InputStream::nullInputStream)));
    assertEquals(0, root.toFile().list().length);
  }

  @Test
  public void aPutSurvivesTheDeletionOfItsNeighbour() throws Exception {
    FutureTask<Void> neighbour = new FutureTask<>(() -> comeAndGo("a/b/neighbour"));
    CompletableFuture.runAsync(neighbour);
    comeAndGo("a/b/own");
    neighbour.get();
    assertEquals(List.of(), store.list(""));
  }

  private Void comeAndGo(String key) throws IOException {
    for (int i = 0; i < 50; i++) {
      store.put(key, text("x"));
      assertEquals(1, store.get(key, 0, 1).length);
      store.delete(key);
    }
    return null;
  }
}
