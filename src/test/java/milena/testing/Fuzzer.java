package milena.testing;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/**
 * Feeds a parser with damaged copies of good input. The parser may throw the exceptions that it
 * declares. It may not throw anything else, hang, or allocate far more than such input can need.
 */
public final class Fuzzer {
  private static final int EFFORT = Boolean.getBoolean("long") ? 50 : 1;
  private static final long MOST_ALLOCATED_BYTES = 32 << 20;
  private static final int PATIENCE_MINUTES = 3 * EFFORT;
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  /** Extreme numbers of fixed and variable length. */
  private static final List<byte[]> NUMBERS =
      Pattern.compile(" ")
          .splitAsStream(
              "00 01 7f 80 ff 7fff ffff 00000000 7fffffff 10000000 80000000 ffffffff ffffffff07"
                  + " feffffff0f 8080808001 7fffffffffffffff ffffffffffffffffff01")
          .map(HexFormat.of()::parseHex)
          .toList();

  private static final List<byte[]> WORDS =
      Pattern.compile(" ")
          .splitAsStream(
              "0 -1 2147483647 2147483648 9223372036854775807 -9223372036854775808 999999999 1e999"
                  + " 99999999999999999999 NaN null \" \\ % %0 { } [ ] ( ) , : = @ . * / \n \0 é 😀")
          .map(word -> word.getBytes(StandardCharsets.UTF_8))
          .toList();

  /** The code under test. */
  public interface Parser<T> {
    void parse(T input) throws Exception;
  }

  private final Random random;
  private final int rounds;
  private final List<Class<?>> declared;
  private volatile byte[] current;

  /**
   * @param rounds how many inputs each call makes; more with {@code -Plong}
   * @param declared the exceptions with which the parser may refuse
   */
  public Fuzzer(Random random, int rounds, Class<?>... declared) {
    this.random = random;
    this.rounds = Cases.of(rounds * EFFORT);
    this.declared = List.of(declared);
  }

  public void bytes(List<byte[]> samples, Parser<byte[]> parser) {
    run(samples, NUMBERS, parser);
  }

  public void text(List<String> samples, Parser<String> parser) {
    run(
        samples.stream().map(text -> text.getBytes(StandardCharsets.UTF_8)).toList(),
        WORDS,
        bytes -> parser.parse(new String(bytes, StandardCharsets.UTF_8)));
  }

  /** Damages a record's key, and then its value unless that is null. */
  public void record(ByteBuffer key, ByteBuffer value, BiConsumer<ByteBuffer, ByteBuffer> parser) {
    bytes(List.of(copy(key)), damaged -> parser.accept(ByteBuffer.wrap(damaged), value));
    if (value != null) {
      bytes(List.of(copy(value)), damaged -> parser.accept(key, ByteBuffer.wrap(damaged)));
    }
  }

  public static byte[] copy(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.duplicate().get(bytes);
    return bytes;
  }

  private void run(List<byte[]> samples, List<byte[]> pieces, Parser<byte[]> parser) {
    Map<String, AssertionError> faults = new TreeMap<>();
    FutureTask<Void> task =
        new FutureTask<>(
            () -> {
              samples.forEach(sample -> feed(sample, parser, Long.MAX_VALUE, faults));
              for (int i = 0; i < rounds; i++) {
                byte[] input = samples.get(random.nextInt(samples.size()));
                for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
                  input = damaged(input, pieces.get(random.nextInt(pieces.size())));
                }
                feed(input, parser, MOST_ALLOCATED_BYTES, faults);
              }
              return null;
            });
    Thread thread = new Thread(task, "fuzzer");
    thread.setDaemon(true);
    thread.start();
    try {
      task.get(PATIENCE_MINUTES, TimeUnit.MINUTES);
    } catch (TimeoutException | InterruptedException | ExecutionException e) {
      throw new AssertionError("No end with " + shown(current), e);
    }
    if (!faults.isEmpty()) {
      AssertionError all = new AssertionError(String.join("\n", faults.keySet()));
      faults.values().forEach(all::addSuppressed);
      throw all;
    }
  }

  private void feed(
      byte[] input, Parser<byte[]> parser, long mostBytes, Map<String, AssertionError> faults) {
    current = input;
    long before = THREADS.getCurrentThreadAllocatedBytes();
    try {
      parser.parse(input.clone());
    } catch (Throwable thrown) {
      if (declared.stream().noneMatch(type -> type.isInstance(thrown))) {
        String place =
            Arrays.stream(thrown.getStackTrace())
                .map(Object::toString)
                .filter(frame -> frame.startsWith("milena."))
                .findFirst()
                .orElse("an unknown place");
        faults.putIfAbsent(
            thrown.getClass().getName() + " at " + place, new AssertionError(shown(input), thrown));
      }
    }
    if (THREADS.getCurrentThreadAllocatedBytes() - before > mostBytes) {
      faults.putIfAbsent("A huge allocation", new AssertionError(shown(input)));
    }
  }

  private byte[] damaged(byte[] input, byte[] piece) {
    int at = random.nextInt(input.length + 1);
    int some = Math.min(input.length - at, 1 + random.nextInt(8));
    return switch (random.nextInt(9)) {
      case 0 -> Arrays.copyOf(input, at);
      case 1 -> replaced(input, at, some, new byte[0], 1);
      case 2 -> replaced(input, at, 0, piece, 1);
      case 3 -> replaced(input, at, some, piece, 1);
      case 4, 5 -> replaced(input, at, Math.min(input.length - at, piece.length), piece, 1);
      case 6 -> {
        int times = random.nextInt(8) == 0 ? 2_000 : 2;
        yield replaced(input, at, some, Arrays.copyOfRange(input, at, at + some), times);
      }
      default -> {
        byte[] flipped = input.clone();
        if (at < input.length) {
          flipped[at] ^= (byte) (1 << random.nextInt(8));
        }
        yield flipped;
      }
    };
  }

  private static byte[] replaced(byte[] input, int at, int count, byte[] piece, int times) {
    ByteBuffer out = ByteBuffer.allocate(input.length - count + times * piece.length);
    out.put(input, 0, at);
    for (int i = 0; i < times; i++) {
      out.put(piece);
    }
    return out.put(input, at + count, input.length - at - count).array();
  }

  private static String shown(byte[] input) {
    byte[] head = Arrays.copyOf(input, Math.min(input.length, 300));
    String text = new String(head, StandardCharsets.ISO_8859_1);
    return "%d bytes: %s"
        .formatted(input.length, text.matches("[ -~]*") ? text : HexFormat.of().formatHex(head));
  }
}
