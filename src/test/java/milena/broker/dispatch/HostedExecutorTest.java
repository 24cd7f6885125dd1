package milena.broker.dispatch;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNotEquals;
import static org.junit.Assert.assertTrue;

import akka.actor.testkit.typed.javadsl.TestKitJunitResource;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.After;
import org.junit.Before;
import org.junit.ClassRule;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Runs actors on such a dispatcher, with a thread as the event loop. */
public class HostedExecutorTest extends JUnitSuite {
  @ClassRule
  public static final TestKitJunitResource AKKA =
      new TestKitJunitResource(
          ConfigFactory.parseString(
              """
              hosted {
                type = Dispatcher
                executor = "milena.broker.dispatch.HostedExecutor"
                fork-join-executor { parallelism-min = 1, parallelism-max = 1 }
              }
              fair {
                type = Dispatcher
                executor = "milena.broker.dispatch.FairHostedExecutor"
                fork-join-executor { parallelism-min = 1, parallelism-max = 1 }
              }
              akka.jvm-exit-on-fatal-error = off
              """));

  private record Where(CompletableFuture<Thread> handled, Where next) {}

  private final ExecutorService loop = Executors.newSingleThreadExecutor();
  private Thread loopThread;

  @Before
  public void lend() throws Exception {
    loopThread = onLoop(Thread::currentThread);
    onLoop(
        () -> {
          LoopHost.enter(loop, () -> 0);
          return null;
        });
  }

  @After
  public void end() {
    loop.shutdownNow();
  }

  @Test
  public void anActorRunsOnTheLoopThatSentTheMessage() throws Exception {
    ActorRef<Where> actor = spawn(teller(null));
    Where message = where(null);
    tellFromLoop(actor, message);
    assertEquals(loopThread, handledBy(message));
  }

  @Test
  public void actorsThatItMessagesRunThereToo() throws Exception {
    ActorRef<Where> second = spawn(teller(null));
    ActorRef<Where> first = spawn(teller(second));
    Where next = where(null);
    tellFromLoop(first, where(next));
    assertEquals(loopThread, handledBy(next));
  }

  @Test
  public void messagesFromOtherThreadsRunOnThePool() throws Exception {
    ActorRef<Where> actor = spawn(teller(null));
    Where message = where(null);
    actor.tell(message);
    Thread thread = handledBy(message);
    assertNotEquals(loopThread, thread);
    assertTrue(thread.getName(), thread.getName().contains("hosted"));
  }

  @Test
  public void anActorIsOnOneThreadAtATime() throws Exception {
    int messages = 20_000;
    int[] count = new int[1]; // unguarded on purpose
    CompletableFuture<Integer> all = new CompletableFuture<>();
    ActorRef<Integer> actor =
        AKKA.spawn(
            Behaviors.receiveMessage(
                n -> {
                  if (++count[0] == 2 * messages) {
                    all.complete(count[0]);
                  }
                  return Behaviors.same();
                }),
            DispatcherSelector.fromConfig("hosted"));
    Future<?> others = loop.submit(() -> tellMany(actor, messages));
    tellMany(actor, messages);
    others.get(10, TimeUnit.SECONDS);
    assertEquals(2 * messages, (int) all.get(10, TimeUnit.SECONDS));
  }

  @Test
  public void aFairPoolRunsOthersBesideAnActorThatIsNeverIdle() throws Exception {
    DispatcherSelector fair = DispatcherSelector.fromConfig("fair");
    Where ofNeighbour = where(null);
    Behavior<Where> busyUntilThen =
        Behaviors.receive(
            (context, again) -> {
              again.handled.complete(Thread.currentThread());
              if (!ofNeighbour.handled.isDone()) {
                context.getSelf().tell(again);
              }
              return Behaviors.same();
            });
    Where ofHot = where(null);
    AKKA.spawn(busyUntilThen, fair).tell(ofHot);
    Thread onlyThread = handledBy(ofHot);

    AKKA.spawn(teller(null), fair).tell(ofNeighbour);

    assertEquals(onlyThread, handledBy(ofNeighbour));
  }

  private static void tellMany(ActorRef<Integer> actor, int messages) {
    for (int i = 0; i < messages; i++) {
      actor.tell(i);
    }
  }

  private static Behavior<Where> teller(ActorRef<Where> next) {
    return Behaviors.receiveMessage(
        where -> {
          where.handled.complete(Thread.currentThread());
          if (next != null) {
            next.tell(where.next);
          }
          return Behaviors.same();
        });
  }

  private static Where where(Where next) {
    return new Where(new CompletableFuture<>(), next);
  }

  private static Thread handledBy(Where message) throws Exception {
    return message.handled.get(10, TimeUnit.SECONDS);
  }

  /** An actor that idles: whichever thread still runs it takes messages along. */
  private ActorRef<Where> spawn(Behavior<Where> behavior) throws Exception {
    ActorRef<Where> actor = AKKA.spawn(behavior, DispatcherSelector.fromConfig("hosted"));
    Where message;
    do {
      message = where(where(null));
      tellFromLoop(actor, message);
    } while (handledBy(message) != loopThread);
    onLoop(() -> null); // after the pass that ran it
    return actor;
  }

  private void tellFromLoop(ActorRef<Where> actor, Where message) throws Exception {
    onLoop(
        () -> {
          actor.tell(message);
          return null;
        });
  }

  private <T> T onLoop(Callable<T> task) throws Exception {
    return loop.submit(task).get(10, TimeUnit.SECONDS);
  }
}
