package milena.http.metrics;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.stream.ChunkedInput;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import milena.http.metrics.CollectedMetrics.Series;
import milena.metrics.Family;

/** Writes metrics in Prometheus' text format, one chunk after another as the client takes them. */
final class PageWriter implements ChunkedInput<ByteBuf> {
  static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

  /** A chunk ends after the line that exceeds this. */
  private static final int PIECE_BYTES = 64 << 10;

  private static final int LINE_BYTES = 1 << 10;

  /** Null when the page is closed. */
  private Iterator<Series> families;

  /** The series being written; null before the first family. */
  private Series series;

  /** The texts that each of its lines has: the name, and what comes before each label's value. */
  private byte[] name;

  private byte[][] labels;

  private int next;
  private long written;

  PageWriter(CollectedMetrics metrics) {
    this.families = metrics.families().iterator();
  }

  @Override
  public synchronized boolean isEndOfInput() {
    return families != null && (series == null || next == series.count()) && !families.hasNext();
  }

  @Override
  public synchronized ByteBuf readChunk(ByteBufAllocator allocator) {
    if (families == null) {
      // Closes the connection, so that the client doesn't take half a page for a whole one.
      throw new IllegalStateException("The page was dropped");
    }
    ByteBuf piece = allocator.buffer(PIECE_BYTES + LINE_BYTES);
    while (piece.readableBytes() < PIECE_BYTES && !isEndOfInput()) {
      if (series == null || next == series.count()) {
        begin(families.next());
        writeHead(piece, series.family);
      } else {
        writeLine(piece, next++);
      }
    }
    written += piece.readableBytes();
    return piece;
  }

  @Override
  @Deprecated // by Netty, which calls the other
  public ByteBuf readChunk(ChannelHandlerContext ctx) {
    return readChunk(ctx.alloc());
  }

  @Override
  public long length() {
    return -1; // not known
  }

  @Override
  public long progress() {
    return written;
  }

  /** Frees the page. Netty calls this twice when the client has left before it had all. */
  @Override
  public synchronized void close() {
    families = null;
    series = null;
  }

  synchronized boolean isClosed() {
    return families == null;
  }

  private void begin(Series begun) {
    series = begun;
    next = 0;
    name = begun.family.name().getBytes(StandardCharsets.UTF_8);
    List<String> names = begun.family.labels();
    labels = new byte[names.size()][];
    for (int i = 0; i < labels.length; i++) {
      labels[i] = ((i == 0 ? "{" : ",") + names.get(i) + "=\"").getBytes(StandardCharsets.UTF_8);
    }
  }

  private static void writeHead(ByteBuf page, Family family) {
    String help = family.help().replace("\\", "\\\\").replace("\n", "\\n");
    text(page, "# HELP " + family.name() + " " + help + "\n");
    text(page, "# TYPE " + family.name() + " " + family.kind().type + "\n");
  }

  private void writeLine(ByteBuf page, int i) {
    String[] values = series.labels(i);
    String quantile = series.quantile(i);
    page.writeBytes(name);
    if (series.isCount(i)) {
      text(page, "_count");
    }
    for (int j = 0; j < values.length; j++) {
      page.writeBytes(labels[j]);
      text(page, isPlain(values[j]) ? values[j] : escaped(values[j]));
      page.writeByte('"');
    }
    if (quantile != null) {
      text(page, (values.length == 0 ? "{" : ",") + "quantile=\"" + quantile + "\"");
    }
    if (values.length > 0 || quantile != null) {
      page.writeByte('}');
    }
    page.writeByte(' ');
    value(page, series.value(i));
    page.writeByte('\n');
  }

  private static boolean isPlain(String value) {
    return value.indexOf('\\') < 0 && value.indexOf('"') < 0 && value.indexOf('\n') < 0;
  }

  private static String escaped(String value) {
    return value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
  }

  private static void value(ByteBuf page, double value) {
    if (value == (long) value) {
      whole(page, (long) value);
    } else {
      text(page, Double.isInfinite(value) ? value > 0 ? "+Inf" : "-Inf" : Double.toString(value));
    }
  }

  /** Makes no text, since most of a page's numbers are whole. */
  private static void whole(ByteBuf page, long value) {
    if (value < 0) {
      page.writeByte('-');
    }
    if (value <= -10 || value >= 10) {
      whole(page, Math.abs(value / 10));
    }
    page.writeByte('0' + (int) Math.abs(value % 10));
  }

  private static void text(ByteBuf page, String text) {
    ByteBufUtil.writeUtf8(page, text);
  }
}
