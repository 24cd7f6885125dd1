package milena.backup.restore;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Runs calls to remote storage in parallel, since each call mostly waits. */
final class ParallelCalls {
  private static final int THREADS = 16;

  interface Call<A, R> {
    R with(A argument) throws IOException;
  }

  private ParallelCalls() {}

  /** The results in the order of the arguments. After a failure, no further call begins. */
  static <A, R> List<R> map(List<A> arguments, Call<A, R> call) throws IOException {
    ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    try {
      List<Future<R>> calls =
          arguments.stream().map(each -> threads.submit(() -> call.with(each))).toList();
      List<R> results = new ArrayList<>();
      for (Future<R> each : calls) {
        results.add(each.get());
      }
      return results;
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException known ? known : new IOException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("it was interrupted");
    } finally {
      threads.shutdownNow();
      awaitEnd(threads);
    }
  }

  /** So that no upload arrives after the caller has cleaned up. */
  private static void awaitEnd(ExecutorService threads) {
    try {
      threads.awaitTermination(1, TimeUnit.MINUTES);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
