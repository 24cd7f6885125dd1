package milena.streams.generated;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * A stream and the events that it must survive. The seed decides all of it, but not the timing.
 *
 * @param commitDelayMs added to the response of each commit
 * @param settles whether the stream catches up before and after a topic is truncated or recreated
 * @param window the source of each partition is cancelled after so many records; 0 for never
 */
public record StreamPlan(
    long seed,
    Link link,
    Protocol protocol,
    Topics topics,
    int partitions,
    Shape shape,
    List<Step> steps,
    Output output,
    Commits commits,
    int commitDelayMs,
    Opening opening,
    List<Event> events,
    boolean settles,
    int window) {

  public enum Link {
    PORT,
    NODE,
    ALPAKKA
  }

  public enum Protocol {
    EAGER,
    COOPERATIVE,
    CONSUMER
  }

  public enum Topics {
    BY_NAME,
    BY_PATTERN,
    ASSIGNED
  }

  public enum Shape {
    ONE_SOURCE,
    WITH_METADATA,
    MERGED_PARTITIONS,
    SINK_PER_PARTITION
  }

  public enum Step {
    MAP,
    MAP_ASYNC,
    SLOW,
    BOUNDARY,
    BUFFER,
    GROUPED,
    BY_PARTITION,
    FAILING,
    FAILING_ASYNC
  }

  public enum Output {
    COMMITTER,
    BY_KEY,
    COMMITTABLE_SINK,
    PRODUCER_FLOW,
    TRANSACTIONAL_SINK,
    TRANSACTIONAL_FLOW;

    boolean writes() {
      return this != COMMITTER && this != BY_KEY;
    }

    public boolean isTransactional() {
      return this == TRANSACTIONAL_SINK || this == TRANSACTIONAL_FLOW;
    }
  }

  public enum Commits {
    EACH,
    BATCHED,
    NEXT_OBSERVED,
    AT_END
  }

  /** What happens before the events. */
  public enum Opening {
    NONE,
    /** The last step blocks until the sink has sent the earlier records. */
    BLOCKED_STEP,
    /** The stream first runs to its end offsets. */
    JOB,
    /** The same, with all records in one step that outlasts the source's stop timeout. */
    LONG_JOB
  }

  public enum Event {
    WRITE,
    JOIN,
    LEAVE,
    REBALANCE,
    DRAIN,
    CANCEL,
    FAIL,
    KILL,
    RECREATE,
    TRUNCATE
  }

  static StreamPlan of(long seed, boolean isAlpakka) {
    SplittableRandom random = new SplittableRandom(seed);
    Link link = pick(random, Link.PORT, Link.NODE);
    Protocol protocol = pick(random, Protocol.values());
    Topics topics =
        pick(random, Topics.BY_NAME, Topics.BY_NAME, Topics.BY_PATTERN, Topics.ASSIGNED);
    Output output = pick(random, Output.values());
    Shape shape = random.nextInt(3) == 0 ? Shape.SINK_PER_PARTITION : pick(random, Shape.values());
    Commits commits = pick(random, Commits.values());
    Opening opening = random.nextBoolean() ? Opening.NONE : pick(random, Opening.values());
    List<Step> steps = some(random, random.nextInt(1, 5), Step.values());
    List<Event> events = some(random, random.nextInt(2, 7), Event.values());
    // The cases of a round share one unclean election.
    while (Collections.frequency(events, Event.TRUNCATE) > 1) {
      events.remove(Event.TRUNCATE);
    }
    if (isAlpakka) {
      link = Link.ALPAKKA;
      output = output == Output.BY_KEY ? Output.COMMITTER : output;
      opening = opening == Opening.BLOCKED_STEP ? opening : Opening.NONE;
      // Alpakka's group stalls after a failed transactional source, or an abrupt termination.
      topics = output.isTransactional() ? Topics.ASSIGNED : topics;
      Collections.replaceAll(events, Event.KILL, Event.FAIL);
      if (output.isTransactional() || commits == Commits.NEXT_OBSERVED) {
        // These styles stop committing when offsets go back.
        events.removeAll(Set.of(Event.RECREATE, Event.TRUNCATE));
      }
      if (shape == Shape.MERGED_PARTITIONS || shape == Shape.SINK_PER_PARTITION) {
        // Its partitioned source can hang in a drain soon after a rebalance.
        events.removeAll(Set.of(Event.JOIN, Event.LEAVE, Event.REBALANCE));
      }
    }
    if (topics == Topics.ASSIGNED) {
      shape = shape == Shape.WITH_METADATA ? shape : Shape.ONE_SOURCE;
      events.replaceAll(
          event ->
              Set.of(Event.JOIN, Event.LEAVE, Event.REBALANCE).contains(event)
                  ? Event.DRAIN
                  : event);
    }
    if (output.isTransactional()) {
      shape = Shape.ONE_SOURCE;
      commits = Commits.BATCHED;
    }
    if (opening == Opening.BLOCKED_STEP && !output.writes()) {
      opening = Opening.NONE;
    }
    return new StreamPlan(
        seed,
        link,
        protocol,
        topics,
        random.nextInt(1, 4),
        shape,
        steps,
        output,
        commits,
        pick(random, 0, 50, 300),
        opening,
        events,
        isAlpakka || random.nextBoolean(),
        // Alpakka continues behind the records of a cancelled source, also if they fail.
        isAlpakka ? 0 : pick(random, 0, 0, 30));
  }

  @SafeVarargs
  private static <T> T pick(SplittableRandom random, T... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private static <T> List<T> some(SplittableRandom random, int count, T[] choices) {
    return new ArrayList<>(Stream.generate(() -> pick(random, choices)).limit(count).toList());
  }

  boolean truncates() {
    return events.contains(Event.TRUNCATE);
  }

  public String group() {
    return "case" + seed;
  }

  public String inputTopic() {
    return group() + "-in";
  }

  public String outputTopic() {
    return group() + "-out";
  }
}
