package milena.simulation;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import milena.log.KeyedLog;
import milena.log.TestBatches;
import milena.record.RecordBatch;
import milena.testing.SeedRule;
import org.apache.kafka.common.Uuid;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/**
 * No nonce is used for two different texts, whatever happens to a partition's logs. The other
 * simulations have no bytes, so this one runs real logs: all of them lead at once, follow each
 * other, crash, truncate, compact, and are restored from copies.
 */
public class NonceSimulationTest extends JUnitSuite {
  private static final int STEPS = 300;
  private static final int LOGS = 3;
  private static final Uuid TOPIC = new Uuid(1, 1);

  @Rule public final SeedRule seeds = new SeedRule();
  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  /** Makes a log's source of nonces each time that its node starts. */
  private interface Nonces {
    Consumer<byte[]> of(KeyedLog log, Random random);
  }

  @Test
  public void randomNoncesNeverRepeat() throws IOException {
    assertTrue(run(seeds.seed(), (log, random) -> random::nextBytes) > STEPS / 3);
  }

  @Test
  public void aNonceMadeOfTheOffsetIsCaught() {
    assertCaught((log, random) -> nonce -> ByteBuffer.wrap(nonce).putLong(log.log.logEndOffset()));
  }

  @Test
  public void aNonceMadeOfACounterIsCaught() {
    assertCaught(
        (log, random) -> {
          AtomicLong counter = new AtomicLong();
          return nonce -> ByteBuffer.wrap(nonce).putLong(counter.incrementAndGet());
        });
  }

  private void assertCaught(Nonces mistake) {
    Violation caught = Assert.assertThrows(Violation.class, () -> run(1, mistake));
    assertTrue(caught.getMessage(), caught.getMessage().contains("a nonce is used twice"));
  }

  /** Returns how many nonces were stored. */
  private int run(long seed, Nonces nonces) throws IOException {
    try (World world = new World(new Random(seed), nonces)) {
      for (int step = 0; step < STEPS; step++) {
        world.step();
      }
      return world.textByNonce.size();
    }
  }

  private final class World implements AutoCloseable {
    private final Random random;
    private final Nonces nonces;
    private final List<KeyedLog> logs = new ArrayList<>();
    private final List<Path> copies = new ArrayList<>();
    private final Map<ByteBuffer, ByteBuffer> textByNonce = new HashMap<>();
    private int written;

    World(Random random, Nonces nonces) throws IOException {
      this.random = random;
      this.nonces = nonces;
      for (int i = 0; i < LOGS; i++) {
        logs.add(start(folder.newFolder().toPath()));
      }
    }

    private KeyedLog start(Path directory) throws IOException {
      KeyedLog log = new KeyedLog(directory, TOPIC);
      log.set("internal.segment.bytes", 1_000);
      log.nonces = nonces.of(log, random);
      return log;
    }

    void step() throws IOException {
      int which = random.nextInt(LOGS);
      KeyedLog log = logs.get(which);
      switch (random.nextInt(20)) {
        case 0 -> logs.set(which, crash(log));
        case 1 -> log.log.truncateTo(random.nextLong(log.log.logEndOffset() + 1));
        case 2 -> follow(log, logs.get((which + 1) % LOGS));
        case 3 -> log.compact();
        case 4 -> copies.add(copyOf(log.log.directory()));
        case 5 -> {
          if (!copies.isEmpty()) {
            log.close();
            logs.set(which, start(copyOf(copies.get(random.nextInt(copies.size())))));
          }
        }
        default -> log.put("k" + random.nextInt(9) + "=" + written++, "u" + written + "=x");
      }
      check(logs.get(which));
    }

    private KeyedLog crash(KeyedLog log) throws IOException {
      log.close();
      List<Path> segments = log.segments();
      Path last = segments.get(segments.size() - 1);
      try (FileChannel file = FileChannel.open(last, StandardOpenOption.WRITE)) {
        file.truncate(random.nextLong(file.size() + 1));
      }
      return start(log.log.directory());
    }

    /** A deposed leader drops its records and takes those of another. */
    private void follow(KeyedLog follower, KeyedLog leader) throws IOException {
      follower.log.truncateFullyAndStartAt(0);
      for (RecordBatch batch : leader.stored()) {
        follower.log.appendAsFollower(batch.slice(), 0, TestBatches.NOW);
      }
      follower.log.writeStaged();
      assertEquals(leader.readAll(), follower.readAll());
    }

    private Path copyOf(Path directory) throws IOException {
      Path copy = folder.newFolder().toPath();
      for (String name : directory.toFile().list()) {
        Files.copy(directory.resolve(name), copy.resolve(name));
      }
      return copy;
    }

    /** A replica or a copy may have a nonce again, but only with the same bytes. */
    private void check(KeyedLog log) throws IOException {
      for (RecordBatch batch : log.stored()) {
        ByteBuffer text = batch.slice().position(RecordBatch.ATTRIBUTES);
        if (!text.equals(textByNonce.computeIfAbsent(KeyedLog.nonceOf(batch), any -> text))) {
          throw new Violation("a nonce is used twice", "now for " + batch);
        }
      }
    }

    @Override
    public void close() {
      logs.forEach(KeyedLog::close);
    }
  }
}
