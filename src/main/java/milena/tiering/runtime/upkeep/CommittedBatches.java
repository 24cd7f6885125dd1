package milena.tiering.runtime.upkeep;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import milena.log.LogSlice;
import milena.log.LogView;
import milena.log.segment.BatchHeaders;
import milena.tiering.store.ObjectStore;

/**
 * Presents a log's batches up to an offset as the content of one object. The segment files stay
 * open until {@link #close}, so that compaction doesn't change the content.
 */
final class CommittedBatches implements ObjectStore.Content, AutoCloseable {
  private final List<LogSlice> slices = new ArrayList<>();

  /**
   * Collects and validates the batches, since a corrupt snapshot would replace the valid ones.
   *
   * @throws IOException also if they are more than 2 GiB
   */
  void take(LogView log, long endOffset) throws IOException {
    for (long from = log.logStartOffset(); from < endOffset; ) {
      LogSlice slice = log.read(from, endOffset, Integer.MAX_VALUE, true);
      slices.add(slice);
      if (slice.sizeInBytes() == 0) {
        break;
      }
      if (sizeInBytes() > Integer.MAX_VALUE) {
        throw new IOException("it is larger than 2 GiB (check that it is compacted)");
      }
      int position = (int) slice.position();
      if (!BatchHeaders.areSound(slice.channel(), position, position + slice.sizeInBytes())) {
        throw new IOException("it is damaged below offset " + slice.nextOffset());
      }
      from = slice.nextOffset();
    }
  }

  @Override
  public long sizeInBytes() {
    return slices.stream().mapToLong(LogSlice::sizeInBytes).sum();
  }

  @Override
  public InputStream open() {
    return new InputStream() {
      private int index;
      private int position;

      @Override
      public int read(byte[] into, int offset, int length) throws IOException {
        for (; index < slices.size(); index++, position = 0) {
          int left = slices.get(index).sizeInBytes() - position;
          if (left > 0) {
            int count = Math.min(length, left);
            slices.get(index).read(position, ByteBuffer.wrap(into, offset, count));
            position += count;
            return count;
          }
        }
        return -1;
      }

      @Override
      public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
      }
    };
  }

  @Override
  public void close() {
    slices.forEach(LogSlice::close);
  }
}
