package milena.testkit.process;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Executes the calls of a {@link Caller} in the child JVM, each on its own thread.
 *
 * <p>A method that returns one of Milena's interfaces returns a reference. What an object has
 * returned is forgotten when that object is closed, so that ended nodes take no memory.
 */
public final class Callee {
  private final Pipe pipe;
  private final Map<Long, Held> objects = new ConcurrentHashMap<>();
  private final AtomicLong ids = new AtomicLong();

  private record Held(Object object, Class<?> type, long ownerId) {}

  private Callee(Pipe pipe) {
    this.pipe = pipe;
  }

  /** Serves calls of {@code first}, and of what it returns, until the input ends. */
  public static <T> void serve(Class<T> type, T first, InputStream in, OutputStream out) {
    Callee callee = new Callee(new Pipe(in, out));
    callee.objects.put(0L, new Held(first, type, -1));
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      while (true) {
        Pipe.Message message = callee.pipe.receive();
        threads.execute(() -> callee.respond(message));
      }
    } catch (IOException callerIsGone) {
      threads.shutdownNow();
    }
  }

  private void respond(Pipe.Message message) {
    try {
      try {
        pipe.send(message.callId(), call((Pipe.Call) message.body()));
      } catch (InvocationTargetException e) {
        pipe.send(message.callId(), new Pipe.Thrown(e.getCause()));
      } catch (ReflectiveOperationException | RuntimeException e) {
        pipe.send(message.callId(), new Pipe.Thrown(e));
      }
    } catch (IOException callerIsGone) {
      // The input ends, too.
    }
  }

  private Object call(Pipe.Call call) throws ReflectiveOperationException {
    Held held = objects.get(call.objectId());
    if (held == null) {
      if (call.method().endsWith(".close()") || call.method().endsWith(".kill()")) {
        return null; // these may be called twice
      }
      throw new IllegalStateException("The broker is closed");
    }
    Method method =
        Arrays.stream(held.type().getMethods())
            .filter(each -> each.toString().equals(call.method()))
            .findFirst()
            .orElseThrow(() -> new NoSuchMethodException(call.method()));
    Object result = method.invoke(held.object(), call.arguments());
    if (method.getName().equals("close")) {
      objects.values().removeIf(each -> each.ownerId() == call.objectId());
    }
    Class<?> type = method.getReturnType();
    return type.isInterface() && type.getName().startsWith("milena.")
        ? new Pipe.Reference(hold(new Held(result, type, call.objectId())))
        : result;
  }

  private synchronized long hold(Held held) {
    for (Map.Entry<Long, Held> each : objects.entrySet()) {
      if (each.getValue().object() == held.object() && each.getValue().type() == held.type()) {
        return each.getKey();
      }
    }
    long id = ids.incrementAndGet();
    objects.put(id, held);
    return id;
  }
}
