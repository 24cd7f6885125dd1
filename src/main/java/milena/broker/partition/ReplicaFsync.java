package milena.broker.partition;

import milena.log.PartitionLog;

/**
 * Decides when a replica must fsync before it acknowledges, and keeps its part of the directory's
 * {@link FsyncPromise}. The replica's actor owns this object.
 */
final class ReplicaFsync {
  private final ReplicaHost host;
  private final ReplicaHandle handle;

  /** The records below it may have been acknowledged without an fsync. */
  private long unsyncedEnd = Long.MAX_VALUE;

  /** Turns true only on the replica's own thread, which then also starts the flush. */
  private boolean mayBeBound;

  ReplicaFsync(ReplicaHost host, ReplicaHandle handle) {
    this.host = host;
    this.handle = handle;
  }

  /** The log was opened, or has moved to another directory. */
  void onNewLog() {
    unsyncedEnd = Long.MAX_VALUE;
    mayBeBound = true;
  }

  boolean isDue(PartitionLog log) {
    long unflushed = log.writtenEndOffset() - log.durableEnd();
    return unflushed > 0 && (unflushed >= log.config().flush().messages() || isBound());
  }

  private boolean isBound() {
    mayBeBound = mayBeBound && handle.directory().fsyncPromise.binds(handle.id().topicId());
    return mayBeBound;
  }

  /**
   * Call it after a flush, and after a change of the settings or the role.
   *
   * @param isIntact false if only a marker file, which is not fsynced, shows a loss
   */
  void update(PartitionLog log, boolean isIntact) {
    boolean isRequired = log.config().flush().messages() <= 1;
    mayBeBound |= isRequired;
    handle.publisher.requiresFsync(isRequired);
    unsyncedEnd = isRequired ? Math.min(unsyncedEnd, log.writtenEndOffset()) : Long.MAX_VALUE;
    boolean fsyncsAll =
        log.durableEnd() >= unsyncedEnd && isIntact && host.registry().find(handle.id()) == handle;
    if (fsyncsAll != handle.status().fsyncsAll()) {
      handle.publisher.fsyncsAll(fsyncsAll);
      handle.directory().fsyncPromise.requestUpdate(host);
    }
  }
}
