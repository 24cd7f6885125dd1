package milena.tiering.store.plugin;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import milena.it.fixture.Await;

/** Notes the calls of a test's plugins, and makes those fail or hang that the test names. */
final class PluginCalls {
  final List<String> made = new CopyOnWriteArrayList<>();
  final Map<String, Runnable> faults = new ConcurrentHashMap<>();
  final CompletableFuture<Void> release = new CompletableFuture<>();

  void on(String call) {
    boolean hasOwnLoader =
        Thread.currentThread().getContextClassLoader() instanceof PluginClassLoader;
    made.add(hasOwnLoader ? call : call + " with the wrong class loader");
    faults.getOrDefault(call, () -> {}).run();
  }

  void fail(String call, Throwable failure) {
    faults.put(call, () -> PluginCalls.<RuntimeException>raise(failure));
  }

  /** Until {@link #release} is completed. */
  void hang(String call) {
    faults.put(call, release::join);
  }

  void await(String call) {
    Await.until("the plugin gets " + call, () -> made.contains(call));
  }

  /** Those made since the last time. */
  List<String> take() {
    List<String> taken = List.copyOf(made);
    made.clear();
    return taken;
  }

  @SuppressWarnings("unchecked")
  private static <T extends Throwable> void raise(Throwable failure) throws T {
    throw (T) failure;
  }
}
