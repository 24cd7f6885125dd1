package milena.tiering.store.plugin;

import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Keeps plugins from exiting the JVM through Kafka's {@code Exit} class, as Kafka's topic-based
 * plugin does when it can't start. The call throws instead. While no plugin runs, an embedding
 * application can use that class as usual.
 */
record KafkaExit(Object before) implements InvocationHandler {
  /** The class moved in 4.4, and a plugin may bring the one that the node lacks. */
  private static final List<String> CLASSES =
      List.of("org.apache.kafka.common.utils.internals.Exit", "org.apache.kafka.common.utils.Exit");

  private static final AtomicInteger RUNNING = new AtomicInteger();

  /** Call it before a plugin's first code runs, and {@link #release} after its last. */
  static synchronized void divert(ClassLoader loader) throws ReflectiveOperationException {
    RUNNING.incrementAndGet();
    for (String name : CLASSES) {
      try {
        Class<?> exit = loader.loadClass(name);
        divert(exit.getDeclaredField("exitProcedure"));
        divert(exit.getDeclaredField("haltProcedure"));
      } catch (ClassNotFoundException absent) {
        // Then the plugin can't call it.
      }
    }
  }

  /** The fields have setters, but no getters. */
  private static void divert(Field procedure) throws IllegalAccessException {
    procedure.setAccessible(true);
    Object before = procedure.get(null);
    if (!(before instanceof Proxy && Proxy.getInvocationHandler(before) instanceof KafkaExit)) {
      Class<?>[] type = {procedure.getType()};
      procedure.set(
          null, Proxy.newProxyInstance(type[0].getClassLoader(), type, new KafkaExit(before)));
    }
  }

  static void release() {
    RUNNING.decrementAndGet();
  }

  @Override
  public Object invoke(Object proxy, Method method, Object[] arguments) throws Exception {
    // The threads that a plugin starts inherit its loader.
    if (Thread.currentThread().getContextClassLoader() instanceof PluginClassLoader loader) {
      loader.exited();
    } else if (RUNNING.get() == 0) {
      return method.invoke(before, arguments);
    }
    throw new IllegalStateException("A plugin may not exit the process.");
  }
}
