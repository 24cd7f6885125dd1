package milena.streams.core;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNull;
import static org.junit.Assert.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import milena.streams.core.ProducerWindow.Entry;
import milena.streams.core.ProducerWindow.Verdict;
import milena.streams.link.WriteResponse;
import milena.testing.SeedRule;
import org.apache.kafka.common.protocol.Errors;
import org.junit.Rule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** A producer and a leader that loses requests and responses and crashes. */
public class ProducerWindowTest extends JUnitSuite {
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);
  private static final WriteResponse DONE = new WriteResponse(Errors.NONE, null, 0, -1);

  @Rule public final SeedRule seeds = new SeedRule();

  /** Remembers the last five batches, like a leader. Batch n has the sequence number n. */
  private static final class Leader {
    final List<Integer> log = new ArrayList<>();

    Errors append(int batch) {
      int last = log.isEmpty() ? -1 : log.get(log.size() - 1);
      if (batch <= last) {
        return batch > last - 5 ? Errors.NONE : Errors.DUPLICATE_SEQUENCE_NUMBER;
      }
      if (batch != last + 1) {
        return Errors.OUT_OF_ORDER_SEQUENCE_NUMBER;
      }
      log.add(batch);
      return Errors.NONE;
    }
  }

  private record Sent(Entry<Integer> entry, int attempt) {}

  @Test
  public void batchesAppearOnceAndInOrderDespiteLosses() {
    Random random = seeds.random();
    for (int run = 0; run < 300; run++) {
      int count = 1 + random.nextInt(60);
      double trouble = random.nextDouble() / 2;
      Leader leader = new Leader();
      ProducerWindow<Integer> window = new ProducerWindow<>(1 + random.nextInt(5), false);
      IntStream.range(0, count).forEach(i -> window.add(i, NOTHING));
      Deque<Sent> underWay = new ArrayDeque<>();
      int acknowledged = 0;
      boolean resting = false;
      for (int step = 0; acknowledged < count; step++) {
        assertTrue("it comes to an end", step < 100_000);
        Entry<Integer> next = random.nextBoolean() ? window.next() : null;
        if (next != null) {
          underWay.add(new Sent(next, next.attempt()));
        } else if (!underWay.isEmpty()) {
          Sent sent = underWay.poll();
          WriteResponse response = respond(leader, sent.entry().batch(), random, trouble);
          Verdict verdict = window.responded(sent.entry(), sent.attempt(), response);
          assertTrue("nothing here is fatal: " + response, verdict != Verdict.FATAL);
          if (verdict != Verdict.STALE && ProducerWindow.isAcknowledged(response)) {
            acknowledged++;
          }
          resting |= verdict == Verdict.REST;
        } else if (resting) {
          window.rested();
          resting = false;
        }
      }
      assertEquals(IntStream.range(0, count).boxed().toList(), leader.log);
      assertTrue(!window.isBusy());
    }
  }

  private static WriteResponse respond(Leader leader, int batch, Random random, double trouble) {
    if (random.nextDouble() < trouble) {
      if (random.nextBoolean()) {
        leader.append(batch); // the answer is lost
      }
      return WriteResponse.rejected(
          random.nextBoolean() ? Errors.REQUEST_TIMED_OUT : Errors.NOT_LEADER_OR_FOLLOWER);
    }
    Errors error = leader.append(batch);
    return error == Errors.NONE ? DONE : WriteResponse.rejected(error);
  }

  @Test
  public void atMostFourBatchesFollowAnUnacknowledgedOne() {
    ProducerWindow<Integer> window = new ProducerWindow<>(100, false);
    IntStream.range(0, 10).forEach(i -> window.add(i, NOTHING));
    List<Entry<Integer>> sent = new ArrayList<>();
    for (Entry<Integer> each = window.next(); each != null; each = window.next()) {
      sent.add(each);
    }
    assertEquals(5, sent.size());
    assertEquals(Verdict.ACKNOWLEDGED, window.responded(sent.get(2), 1, DONE));
    assertNull("the leader would forget the first batch, which may be sent again", window.next());
    assertEquals(Verdict.ACKNOWLEDGED, window.responded(sent.get(0), 1, DONE));
    assertEquals(5, (int) window.next().batch());
    assertNull(window.next());
  }

  @Test
  public void theFirstBatchOfATransactionGoesAlone() {
    ProducerWindow<Integer> window = new ProducerWindow<>(2, true);
    IntStream.range(0, 3).forEach(i -> window.add(i, NOTHING));
    Entry<Integer> first = window.next();
    assertNull(window.next());
    window.responded(first, 1, DONE);
    assertEquals(1, (int) window.next().batch());
    assertEquals(2, (int) window.next().batch());
  }

  @Test
  public void nothingIsSentAfterABatchWithAnUnknownResult() {
    ProducerWindow<Integer> window = new ProducerWindow<>(2, false);
    IntStream.range(0, 3).forEach(i -> window.add(i, NOTHING));
    Entry<Integer> first = window.next();
    Entry<Integer> second = window.next();
    assertEquals(
        Verdict.SETTLING,
        window.responded(first, 1, WriteResponse.rejected(Errors.NOT_LEADER_OR_FOLLOWER)));
    assertNull(window.next());
    assertEquals(
        Verdict.REST,
        window.responded(second, 1, WriteResponse.rejected(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER)));
    assertNull(window.next());
    window.rested();
    assertEquals(0, (int) window.next().batch());
    assertEquals(1, (int) window.next().batch());
  }

  @Test
  public void fatalErrorsEndTheProducer() {
    ProducerWindow<Integer> window = new ProducerWindow<>(5, false);
    window.add(0, NOTHING);
    assertEquals(
        Verdict.FATAL,
        window.responded(window.next(), 1, WriteResponse.rejected(Errors.MESSAGE_TOO_LARGE)));
    window.add(1, NOTHING);
    ProducerWindow<Integer> other = new ProducerWindow<>(5, false);
    other.add(0, NOTHING);
    assertEquals(
        "nothing is before it, so something is missing at the leader",
        Verdict.FATAL,
        other.responded(
            other.next(), 1, WriteResponse.rejected(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER)));
  }
}
