package milena.streams.generated;

import static org.junit.Assert.assertEquals;

import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import milena.streams.generated.StreamPlan.Commits;
import milena.streams.generated.StreamPlan.Event;
import milena.streams.generated.StreamPlan.Link;
import milena.streams.generated.StreamPlan.Opening;
import milena.streams.parity.Target;
import milena.streams.parity.TestClients;
import milena.testkit.Faults;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartitionInfo;

/** Runs one plan on one thread, which also restarts the streams that have ended. */
final class StreamCase {
  /** Only ends what hangs. It counts the pauses between checks, so a slow machine gets longer. */
  private static final long TIMEOUT_MS =
      TimeUnit.SECONDS.toMillis(Long.getLong("patience.seconds", 180));

  private static final int POLL_MS_MAX = 1_000;
  private static final Set<Class<?>> PROGRAMMING_ERRORS =
      Set.of(
          NullPointerException.class,
          ClassCastException.class,
          IllegalArgumentException.class,
          IndexOutOfBoundsException.class,
          ConcurrentModificationException.class,
          AssertionError.class);

  private final StreamPlan plan;
  private final Target target;
  private final TestClients clients;
  private final Callable<StreamRun> newRun;
  private final Faults faults;
  private final UncleanElection election;
  private final SplittableRandom random;
  private final Application application = new Application();
  private final RecordLedger ledger;
  private final Map<String, StreamRun> members = new TreeMap<>();
  private final List<StreamRun> runs = new ArrayList<>();
  private final List<String> trace = new ArrayList<>();
  private boolean wasTruncated;

  StreamCase(
      StreamPlan plan,
      Target target,
      Callable<StreamRun> newRun,
      MilenaCluster cluster,
      UncleanElection election) {
    this.plan = plan;
    this.target = target;
    this.clients = target.clients();
    this.newRun = newRun;
    this.faults = cluster.faults();
    this.election = election;
    this.random = new SplittableRandom(plan.seed()).split();
    this.ledger = new RecordLedger(plan, clients, cluster, application.processed);
  }

  void run() {
    try {
      createInput();
      if (plan.output().writes()) {
        clients.createTopic(plan.outputTopic(), 1, List.of(1));
      }
      write(random.nextInt(20, 60), true);
      open();
      for (Event event : plan.events()) {
        awaitSomeProgress();
        note(
            event
                + " with "
                + ledger.unprocessed().size()
                + " unprocessed, committed "
                + ledger.committed());
        apply(event);
      }
      finish();
    } catch (Exception | AssertionError e) {
      throw new AssertionError(e + "\n  " + plan + "\n  " + String.join("\n  ", trace), e);
    } finally {
      application.released.complete(null);
      runs.forEach(run -> run.materializer.shutdown());
      if (plan.truncates()) {
        election.arriveAndDeregister();
      }
      clients.admin().deleteTopics(List.of(plan.inputTopic(), plan.outputTopic()));
    }
  }

  private void open() throws Exception {
    if (plan.opening() == Opening.JOB || plan.opening() == Opening.LONG_JOB) {
      await("a job succeeds", () -> succeeds(start("job", true).completion));
      assertEquals("The job succeeded, but did not process", List.of(), ledger.unprocessed());
      checkCommitted("The job", value -> true);
      write(10, true);
    }
    join();
    if (plan.opening() == Opening.BLOCKED_STEP) {
      await("the step blocks", application.blocked::isDone);
      // Alpakka's producer sends on its own thread, but transactions are committed in the stream.
      String isolationLevel = plan.link() == Link.ALPAKKA ? "read_uncommitted" : "read_committed";
      await("the sink writes while a step blocks", () -> !ledger.output(isolationLevel).isEmpty());
      application.released.complete(null);
    }
  }

  private void apply(Event event) throws Exception {
    String member = List.copyOf(members.keySet()).get(random.nextInt(members.size()));
    StreamRun run = members.get(member);
    switch (event) {
      case WRITE -> write(100, true);
      case JOIN -> join();
      case LEAVE -> {
        join();
        drain(member);
      }
      case REBALANCE -> rebalance();
      case DRAIN -> restart(member);
      case CANCEL -> run.killSwitch.shutdown();
      case FAIL -> run.killSwitch.abort(new Application.InjectedFailure("kill switch"));
      case KILL -> run.materializer.shutdown();
      case RECREATE -> recreate();
      case TRUNCATE -> truncate();
    }
    if (Set.of(Event.CANCEL, Event.FAIL, Event.KILL).contains(event)) {
      run.isDisturbed = true;
    }
    if ((event == Event.RECREATE || event == Event.TRUNCATE) && random.nextBoolean()) {
      restart(member); // before further records hide an outdated offset
    }
    write(random.nextInt(1, 20), true);
  }

  private void restart(String member) throws Exception {
    drain(member);
    members.put(member, start(member, false));
  }

  private void finish() throws Exception {
    catchUp();
    if (plan.output().writes()) {
      awaitNone("unwritten", ledger::unwritten);
    }
    for (String member : List.copyOf(members.keySet())) {
      drain(member);
    }
    if (plan.output().writes()) {
      assertEquals("Unwritten", List.of(), ledger.unwritten());
    }
  }

  private void join() throws Exception {
    String member = "member" + runs.size();
    disturb();
    members.put(member, start(member, false));
  }

  private StreamRun start(String member, boolean isJob) throws Exception {
    StreamRun run = newRun.call();
    run.start(plan, target, application, plan.group() + "-" + member, isJob);
    run.isDisturbed = members.keySet().stream().anyMatch(other -> !other.equals(member));
    runs.add(run);
    return run;
  }

  private void disturb() {
    members.values().forEach(run -> run.isDisturbed = true);
  }

  private void rebalance() {
    disturb();
    try {
      faults.rebalance(plan.group());
    } catch (IllegalStateException | IllegalArgumentException e) {
      note("no member has joined");
    }
  }

  private void drain(String member) throws Exception {
    StreamRun run = members.remove(member);
    if (succeeds(run.drain().toCompletableFuture()) && !run.isDisturbed) {
      checkCommitted("The drain", run.delivered::contains);
    }
    ledger.checkCommits();
    if (plan.output().writes()) {
      ledger.checkWrites();
    }
  }

  private void checkCommitted(String what, Predicate<String> isDelivered) throws Exception {
    String message = what + " succeeded, but left uncommitted";
    if (plan.output().isTransactional()) {
      // The coordinator responds before it writes the markers.
      awaitNone(message, () -> ledger.uncommitted(isDelivered));
    } else {
      assertEquals(message, List.of(), ledger.uncommitted(isDelivered));
    }
  }

  private void createInput() throws Exception {
    clients.createTopic(
        plan.inputTopic(),
        plan.partitions(),
        plan.truncates() && !wasTruncated ? UncleanElection.REPLICAS : List.of(1));
  }

  private void recreate() throws Exception {
    settle();
    disturb();
    int formerEnd = ledger.endOffset();
    clients.admin().deleteTopics(List.of(plan.inputTopic())).all().get();
    await("the offsets are deleted", () -> Collections.max(ledger.committed()) == 0);
    // Kafka's consumer commits by name, and notices a new topic only by an offset out of range.
    boolean isAlpakka = plan.link() == Link.ALPAKKA;
    ledger.truncate(0, isAlpakka);
    createInput();
    write(
        random.nextInt(
            2, isAlpakka || random.nextBoolean() ? Math.min(formerEnd, 8) : formerEnd + 20),
        !plan.settles());
    settle();
  }

  private void truncate() throws Exception {
    await(
        "both replicas are in sync",
        () -> partitions().stream().allMatch(each -> each.isr().size() == 2));
    election.awaitNextStep();
    int kept = ledger.endOffset();
    write(10, true);
    awaitSomeProgress();
    settle();
    election.awaitNextStep();
    wasTruncated = true;
    disturb();
    ledger.truncate(kept, true);
    note("truncated to " + kept);
    write(random.nextInt(2, 20), !plan.settles());
    settle();
  }

  private List<TopicPartitionInfo> partitions() throws Exception {
    return clients
        .admin()
        .describeTopics(List.of(plan.inputTopic()))
        .allTopicNames()
        .get()
        .get(plan.inputTopic())
        .partitions();
  }

  private void write(int countPerPartition, boolean mayPoison) throws Exception {
    List<ProducerRecord<String, String>> records = ledger.append(countPerPartition);
    if (mayPoison && random.nextBoolean()) {
      application.poisoned.add(records.get(random.nextInt(records.size())).value());
    }
    clients.writeWithNewProducer(records);
    note("wrote up to " + ledger.endOffset());
  }

  /** Lets the next event meet a stream that is starting, busy or idle. */
  private void awaitSomeProgress() throws Exception {
    int left = List.of(0, 10, Integer.MAX_VALUE).get(random.nextInt(3));
    awaitNone(
        "unprocessed",
        () -> ledger.unprocessed().size() <= left ? List.of() : ledger.unprocessed());
  }

  private void settle() throws Exception {
    if (plan.settles()) {
      catchUp();
    }
  }

  private void catchUp() throws Exception {
    awaitNone("unprocessed", ledger::unprocessed);
    if (plan.commits() != Commits.AT_END) {
      awaitNone("uncommitted", () -> ledger.uncommitted(value -> true));
    }
  }

  private boolean succeeds(CompletableFuture<?> stream) throws Exception {
    await("the stream ends", stream::isDone);
    return noteEnd(stream);
  }

  private boolean noteEnd(CompletableFuture<?> stream) {
    Throwable failure = stream.handle((result, thrown) -> thrown).join();
    note(failure == null ? "a stream completed" : "a stream failed: " + failure);
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (PROGRAMMING_ERRORS.contains(cause.getClass())) {
        throw new AssertionError("A stream failed with " + cause, failure);
      }
    }
    return failure == null;
  }

  private void await(String what, Callable<Boolean> condition) throws Exception {
    awaitNone("waiting until", () -> condition.call() ? List.of() : List.of(what));
  }

  private void awaitNone(String what, Callable<List<String>> remaining) throws Exception {
    long pausedMs = 0;
    for (List<String> left = remaining.call(); !left.isEmpty(); left = remaining.call()) {
      if (pausedMs > TIMEOUT_MS) {
        throw new AssertionError("No progress at " + ledger.committed() + ": " + what + " " + left);
      }
      ledger.checkCommits();
      for (var member : members.entrySet()) {
        if (member.getValue().completion.isDone()) {
          noteEnd(member.getValue().completion);
          member.setValue(start(member.getKey(), false));
        }
      }
      long pauseMs = Math.min(20 + pausedMs / 2, POLL_MS_MAX);
      Thread.sleep(pauseMs);
      pausedMs += pauseMs;
    }
  }

  private void note(String event) {
    trace.add(LocalTime.now().truncatedTo(ChronoUnit.MILLIS) + " " + event);
  }
}
