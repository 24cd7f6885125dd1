package milena.testkit.process;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Turns interface calls in the test's JVM into messages to a {@link Callee}, and waits for the
 * responses. Default methods run locally, so their arguments need not be serializable. The class is
 * thread-safe.
 */
final class Caller {
  private final Pipe pipe;
  private final AtomicLong callIds = new AtomicLong();
  private final Map<Long, CompletableFuture<Pipe.Message>> pending = new ConcurrentHashMap<>();
  private volatile boolean hasEnded;

  private Caller(Pipe pipe) {
    this.pipe = pipe;
  }

  static Caller of(InputStream in, OutputStream out) {
    Caller caller = new Caller(new Pipe(in, out));
    ChildJvm.daemon("milena-test-answers", caller::receiveResponses);
    return caller;
  }

  /** The object that the callee serves. */
  <T> T first(Class<T> type) {
    return proxy(type, 0);
  }

  boolean hasEnded() {
    return hasEnded;
  }

  private <T> T proxy(Class<T> type, long objectId) {
    return type.cast(
        Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, new Remote(objectId)));
  }

  private void receiveResponses() {
    try {
      while (true) {
        Pipe.Message response = pipe.receive();
        CompletableFuture<Pipe.Message> waiting = pending.get(response.callId());
        if (waiting != null) {
          waiting.complete(response);
        }
      }
    } catch (IOException ended) {
      hasEnded = true;
      pending.values().forEach(waiting -> waiting.completeExceptionally(ended));
    }
  }

  private Object call(Pipe.Call call) {
    long callId = callIds.incrementAndGet();
    CompletableFuture<Pipe.Message> response = new CompletableFuture<>();
    pending.put(callId, response);
    try {
      if (!hasEnded) {
        pipe.send(callId, call);
        return response.get().body();
      }
    } catch (IOException | ExecutionException ended) {
      hasEnded = true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("Interrupted while waiting for the nodes' process", e);
    } finally {
      pending.remove(callId);
    }
    throw new IllegalStateException(
        "The nodes' process has exited; see standard error for the cause");
  }

  private final class Remote implements InvocationHandler {
    private final long objectId;

    Remote(long objectId) {
      this.objectId = objectId;
    }

    @Override
    public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
      if (method.getDeclaringClass() == Object.class) {
        return method.invoke(
            this,
            method.getParameterCount() == 0
                ? null
                : new Object[] {arguments[0] == proxy ? this : null});
      } else if (method.isDefault()) {
        return InvocationHandler.invokeDefault(proxy, method, arguments);
      }
      Object response = call(new Pipe.Call(objectId, method.toString(), arguments));
      if (response instanceof Pipe.Thrown thrown) {
        // The test's own line is the one that its author looks for.
        Throwable failure = thrown.failure();
        failure.setStackTrace(
            Stream.of(failure, new Throwable())
                .flatMap(each -> Arrays.stream(each.getStackTrace()))
                .toArray(StackTraceElement[]::new));
        throw failure;
      }
      return response instanceof Pipe.Reference reference
          ? proxy(method.getReturnType(), reference.objectId())
          : response;
    }
  }
}
