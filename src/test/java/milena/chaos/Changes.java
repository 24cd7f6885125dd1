package milena.chaos;

import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.apache.kafka.common.KafkaFuture;

/** Asks for one change after another in a thread of its own, whatever else breaks. */
abstract class Changes {
  private static final int PAUSE_MS_MAX = 4_000;
  private static final long END_MS_MAX = 180_000;

  private final Random random;
  private final Consumer<String> diary;
  private final Thread thread = new Thread(this::run, getClass().getSimpleName());
  private volatile boolean over;

  Changes(Random random, Consumer<String> diary) {
    this.random = random;
    this.diary = diary;
    thread.setDaemon(true);
  }

  /** Makes one change. */
  abstract void change() throws InterruptedException;

  final void start() {
    thread.start();
  }

  /** Makes no more changes, and waits for the last one's answer. */
  final void end() throws InterruptedException {
    over = true;
    thread.join(END_MS_MAX);
  }

  private void run() {
    try {
      while (!over) {
        Thread.sleep(500 + random.nextInt(PAUSE_MS_MAX));
        change();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Waits for an answer.
   *
   * @return what stood in the way; null when the change was made
   */
  final Throwable failure(KafkaFuture<?> response) throws InterruptedException {
    try {
      response.get();
      return null;
    } catch (ExecutionException e) {
      diary.accept("  admin: " + e.getCause());
      return e.getCause();
    }
  }
}
