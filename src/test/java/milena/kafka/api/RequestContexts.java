package milena.kafka.api;

import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import milena.access.Requester;
import milena.quota.RequestQuota;
import org.apache.kafka.common.protocol.ApiKeys;

/** Creates contexts for calls of a handler without a connection. */
public final class RequestContexts {
  private RequestContexts() {}

  /** The same request of a client with this quota. */
  public static RequestContext withQuota(RequestContext context, RequestQuota quota) {
    return new RequestContext(
        context.connection(),
        context.requester(),
        context.api(),
        context.apiVersion(),
        context.correlationId(),
        context.clientId(),
        context.receivedNanos(),
        context.body(),
        quota);
  }

  /** A request of this version through the listener "PLAINTEXT". */
  public static RequestContext version(int apiVersion) {
    return version(apiVersion, null);
  }

  /** The same, with this event loop. */
  public static RequestContext version(int apiVersion, ScheduledExecutorService eventLoop) {
    return of(ApiKeys.METADATA, apiVersion, eventLoop);
  }

  /** A request of this API, for tests that look at it. */
  public static RequestContext of(ApiKeys api, int apiVersion) {
    return of(api, apiVersion, null);
  }

  private static RequestContext of(
      ApiKeys api, int apiVersion, ScheduledExecutorService eventLoop) {
    return new RequestContext(
        new TestConnection(eventLoop),
        api,
        (short) apiVersion,
        1,
        "test-client",
        System.nanoTime(),
        RequestBody.NONE);
  }

  /** The next request of the same connection. */
  public static RequestContext next(RequestContext before) {
    return new RequestContext(
        before.connection(),
        before.api(),
        before.apiVersion(),
        before.correlationId() + 1,
        before.clientId(),
        System.nanoTime(),
        RequestBody.NONE);
  }

  /** The client closes the connection of this request. */
  public static void disconnect(RequestContext context) {
    ((TestConnection) context.connection()).onClose.forEach(Runnable::run);
  }

  /** Says how much the node of this request has not sent yet. */
  public static void setUnsentBytesOfNode(RequestContext context, long bytes) {
    ((TestConnection) context.connection()).unsentBytesOfNode = bytes;
  }

  /** The bytes that handlers have announced on this connection, and still hold. */
  public static long heldBytes(RequestContext context) {
    return ((TestConnection) context.connection()).heldBytes.get();
  }

  private static final class TestConnection implements Connection {
    private static final AtomicInteger COUNT = new AtomicInteger();

    private final String id = "127.0.0.1:9092-127.0.0.1:50000-" + COUNT.getAndIncrement();
    private final List<Runnable> onClose = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService eventLoop;
    private final AtomicLong heldBytes = new AtomicLong();
    private volatile long unsentBytesOfNode;
    private String softwareName = "";
    private String softwareVersion = "";

    TestConnection(ScheduledExecutorService eventLoop) {
      this.eventLoop = eventLoop;
    }

    @Override
    public String id() {
      return id;
    }

    @Override
    public long unsentBytesOfNode() {
      return unsentBytesOfNode;
    }

    @Override
    public void willSend(long bytes, CompletionStage<?> responded) {
      heldBytes.addAndGet(bytes);
      unsentBytesOfNode += bytes; // nothing is ever written
      responded.whenComplete((response, failure) -> heldBytes.addAndGet(-bytes));
    }

    @Override
    public String listenerName() {
      return "PLAINTEXT";
    }

    @Override
    public int clientPort() {
      return 50_000;
    }

    @Override
    public Requester requester() {
      return Requester.anonymous(InetAddress.getLoopbackAddress());
    }

    @Override
    public String clientSoftwareName() {
      return softwareName;
    }

    @Override
    public String clientSoftwareVersion() {
      return softwareVersion;
    }

    @Override
    public void clientSoftware(String name, String version) {
      softwareName = name;
      softwareVersion = version;
    }

    @Override
    public void onClose(Runnable action) {
      onClose.add(action);
    }

    @Override
    public ScheduledExecutorService eventLoop() {
      return eventLoop;
    }
  }
}
