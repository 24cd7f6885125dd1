package milena.testing;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.runners.BlockJUnit4ClassRunner;
import org.junit.runners.model.InitializationError;
import org.junit.runners.model.RunnerScheduler;

/** Runs several of a class's tests at a time. It suits tests that share nothing and mostly wait. */
public final class SideBySide extends BlockJUnit4ClassRunner {
  private static final int THREADS = 3;

  public SideBySide(Class<?> test) throws InitializationError {
    super(test);
    setScheduler(
        new RunnerScheduler() {
          private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);
          private final List<CompletableFuture<Void>> tests = new ArrayList<>();

          @Override
          public void schedule(Runnable each) {
            tests.add(CompletableFuture.runAsync(each, threads));
          }

          @Override
          public void finished() {
            threads.shutdown();
            tests.forEach(CompletableFuture::join);
          }
        });
  }
}
