package milena.client.network;

/** Sends queued requests over one shared connection. */
record CallLane(PortConnection connection, CallQueue waiting) implements Lane {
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
}
