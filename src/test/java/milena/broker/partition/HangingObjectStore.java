package milena.broker.partition;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Semaphore;
import milena.tiering.core.ObjectName;
import milena.tiering.store.ObjectStore;
import milena.tiering.store.StoreException;

/** Puts of segments and deletions can hang, and all calls can fail. */
final class HangingObjectStore implements ObjectStore {
  final Map<String, byte[]> objects = new ConcurrentSkipListMap<>();
  final Semaphore hanging = new Semaphore(0);
  final Semaphore putsEnded = new Semaphore(0);
  volatile CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);
  volatile boolean away;
  volatile boolean interrupted;

  @Override
  public void put(String key, Content content) throws IOException {
    ensureThere();
    boolean hangs = content.sizeInBytes() > 0 && !gate.isDone();
    if (hangs) {
      hanging.release();
      gate.join();
      interrupted |= Thread.interrupted();
    }
    try (InputStream bytes = content.open()) {
      objects.put(key, bytes.readAllBytes());
    } finally {
      putsEnded.release(hangs ? 1 : 0);
    }
  }

  private void ensureThere() throws StoreException {
    if (away) {
      throw new StoreException("it is away");
    }
  }

  @Override
  public byte[] get(String key, long position, int maxBytes) {
    byte[] object = objects.get(key);
    return Arrays.copyOfRange(object, (int) position, object.length);
  }

  @Override
  public void read(String key, long position, long length, WritableByteChannel into)
      throws IOException {
    into.write(ByteBuffer.wrap(get(key, position, Integer.MAX_VALUE), 0, (int) length));
  }

  @Override
  public SortedMap<String, Long> sizes(String directory) throws IOException {
    ensureThere();
    SortedMap<String, Long> sizes = new TreeMap<>();
    objects.forEach(
        (key, bytes) -> {
          if (key.startsWith(directory)) {
            sizes.put(key.substring(directory.length()), (long) bytes.length);
          }
        });
    return sizes;
  }

  @Override
  public void delete(String key) throws IOException {
    ensureThere();
    if (!gate.isDone()) {
      hanging.release();
      gate.join();
    }
    objects.remove(key);
  }

  @Override
  public void close() {}

  List<Long> baseOffsets() {
    return objects.keySet().stream()
        .flatMap(key -> ObjectName.parseSegment(key.substring(key.lastIndexOf('/') + 1)).stream())
        .map(segment -> segment.baseOffset())
        .toList();
  }
}
