package milena.node.plugins;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import milena.common.StartFailure;
import milena.common.config.BrokerConfig;
import milena.common.threads.GuardedCalls;
import milena.common.threads.ThreadFactories;
import milena.common.threads.Threads;
import milena.group.modern.AssignorFailure;
import milena.group.modern.Assignors;
import org.apache.kafka.common.utils.Utils;

/**
 * Loads the group plugins that one setting names. Each method throws a {@link StartFailure} when
 * one can't be used.
 *
 * @param closers collects an action for each loaded plugin, which closes it and its threads
 */
record GroupPluginLoader(BrokerConfig config, String setting, List<Runnable> closers) {
  private static final int THREADS = 16;
  private static final int WAITING_MAX = 1_000;

  /** Far below the time that a client waits for a response, and below a member's session. */
  private static final Duration CALL_LIMIT = Duration.ofSeconds(15);

  /** The names of the built-in assignors, by the classes that have them in Kafka. */
  private static final Map<String, String> KAFKAS =
      Map.of(
          "org.apache.kafka.coordinator.group.assignor.UniformAssignor", "uniform",
          "org.apache.kafka.coordinator.group.assignor.RangeAssignor", "range",
          "org.apache.kafka.coordinator.group.assignor.SimpleAssignor", "simple",
          "org.apache.kafka.coordinator.group.streams.assignor.StickyTaskAssignor", "sticky");

  /** An assignor, and the name by which groups choose it. */
  record Loaded<T>(String name, T assignor) {}

  /**
   * The assignors that the setting lists.
   *
   * @param plugin loads one by the name of its class
   */
  <T> Assignors<T> assignors(
      Assignors<T> builtIn, BiFunction<GroupPluginLoader, String, Loaded<T>> plugin) {
    Map<String, T> byName = new LinkedHashMap<>();
    for (String entry : config.layers().list(setting)) {
      String name = KAFKAS.getOrDefault(entry, entry);
      Loaded<T> its =
          builtIn.has(name) ? new Loaded<>(name, builtIn.get(name)) : own(entry, builtIn, plugin);
      if (byName.put(its.name(), its.assignor()) != null) {
        throw rejection("two assignors are named " + its.name());
      }
    }
    if (byName.isEmpty()) {
      throw rejection("it must name an assignor");
    }
    return new Assignors<>(byName);
  }

  private <T> Loaded<T> own(
      String className,
      Assignors<T> builtIn,
      BiFunction<GroupPluginLoader, String, Loaded<T>> plugin) {
    Loaded<T> its = starting(className, () -> plugin.apply(this, className));
    if (its.name() == null || its.name().isEmpty()) {
      throw rejection(className + " has no name");
    } else if (builtIn.has(its.name())) {
      throw rejection(className + " calls itself " + its.name() + ", which is a built-in assignor");
    }
    return its;
  }

  /** Runs a step that calls the plugin, or needs Kafka's interface for it. */
  <T> T starting(String className, Supplier<T> step) {
    try {
      return step.get();
    } catch (StartFailure e) {
      throw e;
    } catch (Throwable e) {
      throw ConfiguredPlugins.failure(setting, className, e);
    }
  }

  <T> T load(String className, Class<T> type) {
    return ConfiguredPlugins.load(config, setting, className, type);
  }

  /** Gives a plugin its own threads, so that a slow plugin delays only its own callers. */
  GuardedCalls guard(Object plugin) {
    ExecutorService threads =
        Threads.pool(THREADS, WAITING_MAX, ThreadFactories.numbered("milena-plugin"));
    closers.add(
        () -> {
          threads.shutdownNow();
          if (plugin instanceof AutoCloseable closeable) {
            Utils.closeQuietly(closeable, plugin.getClass().getName());
          }
        });
    return new GuardedCalls(threads, CALL_LIMIT, Set.of(GuardedCalls.Option.INTERRUPT));
  }

  /**
   * Waits for an assignor's result. A fork-join pool replaces the waiting thread meanwhile.
   *
   * @throws AssignorFailure when the call fails or times out
   */
  static <T> T awaitAssignment(Object assignor, CompletableFuture<T> call) {
    try {
      return call.join();
    } catch (CompletionException e) {
      throw new AssignorFailure(assignor.getClass().getName(), e.getCause());
    }
  }

  StartFailure rejection(String why) {
    return new StartFailure(setting + ": " + why + ".");
  }
}
