package milena.streams.port;

import java.util.List;

/** Sends queued requests over one shared connection. */
final class CallLane implements Lane {
  private final PortConnection connection;
  private final CallQueue waiting = new CallQueue();

  CallLane(PortConnection connection) {
    this.connection = connection;
  }

  void add(Request call) {
    waiting.add(call);
  }

  boolean isIdle() {
    return waiting.isEmpty() && connection.isIdle();
  }

  @Override
  public boolean send(long nowMs) {
    return waiting.sendTo(connection, nowMs);
  }

  @Override
  public void failWaiting(RuntimeException cause) {
    waiting.fail(cause);
  }

  @Override
  public List<PortConnection> connections() {
    return List.of(connection);
  }
}
