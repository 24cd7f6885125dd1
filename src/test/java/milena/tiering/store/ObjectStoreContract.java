package milena.tiering.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.Assert.assertArrayEquals;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertSame;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import milena.tiering.store.ObjectStore.Content;
import org.junit.Assert;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** What a folder and a bucket both do. */
public abstract class ObjectStoreContract extends JUnitSuite {
  static final byte[] BYTES = new byte[1_000_003];

  static {
    new Random(1).nextBytes(BYTES);
  }

  @Rule public final TemporaryFolder folder = new TemporaryFolder();
  ObjectStore store;

  abstract ObjectStore emptyStore() throws IOException;

  @Before
  public void open() throws IOException {
    store = emptyStore();
  }

  @Test
  public void anObjectComesBackWholeAndFromAPosition() throws IOException {
    store.put("a/b.c-_/0/d", Content.of(BYTES));
    assertArrayEquals(BYTES, store.get("a/b.c-_/0/d", 0, BYTES.length));
    assertArrayEquals(
        Arrays.copyOfRange(BYTES, 1_000_000, BYTES.length), store.get("a/b.c-_/0/d", 1_000_000, 3));
    Assert.assertThrows(StoreException.class, () -> store.get("a/b.c-_/0/d", 1_000_000, 2));
    Assert.assertThrows(StoreException.class, () -> store.get("a/b.c-_/0/d", BYTES.length, 2));
  }

  @Test
  public void anObjectMayBeEmptyAndIsReplacedByItsName() throws IOException {
    store.put("a", text("old"));
    store.put("a", text(""));
    assertArrayEquals(new byte[0], store.get("a", 0, 10));
    assertEquals(List.of("a"), store.list(""));
  }

  @Test
  public void aRangeLandsAtTheFilesPosition() throws IOException {
    store.put("a", Content.of(BYTES));
    Path file = folder.newFile().toPath();
    try (FileChannel into = FileChannel.open(file, READ, WRITE)) {
      store.read("a", 17, 0, into);
      store.read("a", 17, 300_000, into.position(5));
      assertEquals(300_005, into.position());
    }
    byte[] expected = new byte[300_005];
    System.arraycopy(BYTES, 17, expected, 5, 300_000);
    assertArrayEquals(expected, Files.readAllBytes(file));
  }

  @Test
  public void aRangePastTheEndFails() throws IOException {
    store.put("a", text("four"));
    Assert.assertThrows(StoreException.class, () -> read(store, "a", 2, 3));
    Assert.assertThrows(StoreException.class, () -> read(store, "a", 9, 1));
  }

  @Test
  public void aMissingObjectIsMissingAndCanBeDeleted() throws IOException {
    Assert.assertThrows(StoreException.Missing.class, () -> store.get("a/b", 0, 1));
    Assert.assertThrows(StoreException.Missing.class, () -> read(store, "a/b", 0, 1));
    store.delete("a/b");
  }

  @Test
  public void aListHasOneDirectoriesNamesInOrder() throws IOException {
    for (String key : List.of("t/2", "t/10", "t/1/x", "t/1/y/z", "t/1-", "t2/x")) {
      store.put(key, text(key));
    }
    assertEquals(List.of("t/", "t2/"), store.list(""));
    assertEquals(List.of("1-", "1/", "10", "2"), store.list("t/"));
    assertEquals(List.of(), store.list("u/"));
  }

  @Test
  public void aDirectoryGoesWithItsLastObject() throws IOException {
    store.put("a/b/c", text(""));
    store.put("a/d", text(""));
    store.delete("a/b/c");
    assertEquals(List.of("d"), store.list("a/"));
    store.delete("a/d");
    assertEquals(List.of(), store.list(""));
  }

  @Test
  public void noKeyLeavesTheRoot() {
    for (String key : List.of("", "/a", "../a", "a/../../b", "a//b", "a/", ".", "a\\b")) {
      Assert.assertThrows(key, IllegalArgumentException.class, () -> store.put(key, text("")));
      Assert.assertThrows(key, IllegalArgumentException.class, () -> store.get(key, 0, 1));
      Assert.assertThrows(key, IllegalArgumentException.class, () -> store.delete(key));
      Assert.assertThrows(key, IllegalArgumentException.class, () -> store.list(key + "/"));
    }
  }

  @Test
  public void contentThatFailsIsTheCallersErrorAndLeavesTheOldObject() throws IOException {
    store.put("a", text("old"));
    IOException own = new IOException("the disk");
    InputStream failing =
        new InputStream() {
          @Override
          public int read() throws IOException {
            throw own;
          }
        };
    Content content =
        content(2_000_000, () -> new SequenceInputStream(new ByteArrayInputStream(BYTES), failing));
    assertSame(own, Assert.assertThrows(IOException.class, () -> store.put("a", content)));
    assertEquals("old", new String(store.get("a", 0, 10), UTF_8));
  }

  @Test
  public void contentOfAnotherSizeThanItSaysIsNotStored() {
    for (int size : new int[] {BYTES.length - 1, BYTES.length + 1}) {
      Content content = content(size, () -> new ByteArrayInputStream(BYTES));
      assertFalse(
          Assert.assertThrows(IOException.class, () -> store.put("a", content))
              instanceof StoreException);
      Assert.assertThrows(StoreException.Missing.class, () -> store.get("a", 0, size));
    }
  }

  @Test
  public void aFileThatFailsIsTheCallersError() throws IOException {
    store.put("a", Content.of(BYTES));
    FileChannel closed = FileChannel.open(folder.newFile().toPath(), WRITE);
    closed.close();
    Assert.assertThrows(ClosedChannelException.class, () -> store.read("a", 0, 500_000, closed));
    assertArrayEquals(BYTES, read(store, "a", 0, BYTES.length));
  }

  byte[] read(ObjectStore from, String key, long position, long length) throws IOException {
    Path file = folder.newFile().toPath();
    try (FileChannel into = FileChannel.open(file, WRITE)) {
      from.read(key, position, length, into);
    }
    return Files.readAllBytes(file);
  }

  static Content text(String text) {
    return Content.of(text.getBytes(UTF_8));
  }

  static Content content(long size, Supplier<InputStream> bytes) {
    return new Content() {
      @Override
      public long sizeInBytes() {
        return size;
      }

      @Override
      public InputStream open() {
        return bytes.get();
      }
    };
  }
}
