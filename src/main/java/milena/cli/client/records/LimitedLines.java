package milena.cli.client.records;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import milena.common.Amounts;
import milena.record.tools.UnusableInput;

/** Rejects a line that is too long before a reader has collected it in memory. */
final class LimitedLines extends FilterInputStream {
  private final int bytesMax;
  private int lineBytes;

  LimitedLines(InputStream in, int bytesMax) {
    super(in);
    this.bytesMax = bytesMax;
  }

  /** Buffered readers call only this method. */
  @Override
  public int read(byte[] into, int from, int length) throws IOException {
    int count = in.read(into, from, length);
    for (int i = from; i < from + count; i++) {
      lineBytes = into[i] == '\n' || into[i] == '\r' ? 0 : lineBytes + 1;
      if (lineBytes > bytesMax) {
        throw new UnusableInput(
            "It is longer than %s bytes. The limit is 1/16 of the heap (MILENA_HEAP), and at most 64 MiB."
                .formatted(Amounts.count(bytesMax)));
      }
    }
    return count;
  }
}
