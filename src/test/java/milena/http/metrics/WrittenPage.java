package milena.http.metrics;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import milena.metrics.Metrics;

/** The pieces of a page, as its client takes them. */
public record WrittenPage(List<String> pieces) {
  /** All that the source has, also of single partitions. */
  public static WrittenPage of(Metrics.Source source, long nowMs) {
    CollectedMetrics collected = new CollectedMetrics(nowMs, topic -> true, false);
    source.read(collected);
    PageWriter writer = new PageWriter(collected);
    List<String> pieces = new ArrayList<>();
    while (!writer.isEndOfInput()) {
      ByteBuf piece = writer.readChunk(ByteBufAllocator.DEFAULT);
      pieces.add(piece.toString(StandardCharsets.UTF_8));
      piece.release();
    }
    return new WrittenPage(pieces);
  }

  public String text() {
    return String.join("", pieces);
  }
}
