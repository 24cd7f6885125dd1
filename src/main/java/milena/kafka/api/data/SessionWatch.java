package milena.kafka.api.data;

import milena.broker.partition.PartitionHandle;
import milena.broker.partition.PartitionView;

/**
 * Watches one partition for a fetch session. It closes after a publication that may complete a
 * fetch, so an abandoned session costs each partition one call; the next fetch that waits opens
 * another. A follower's watch stays open until a client awaits the replication of records.
 */
final class SessionWatch implements PartitionHandle.Watcher {
  private final FetchSession session;
  private final FetchPosition position;
  private final PartitionHandle handle;
  private final PartitionView before;
  private volatile boolean open = true;

  private SessionWatch(FetchSession session, FetchPosition position, PartitionHandle handle) {
    this.session = session;
    this.position = position;
    this.handle = handle;
    this.before = handle.view();
  }

  /** Opens a watch, which reports later publications only. */
  static SessionWatch open(FetchSession session, FetchPosition position, PartitionHandle handle) {
    SessionWatch watch = new SessionWatch(session, position, handle);
    handle.watch(watch);
    return watch;
  }

  /** Whether it reports what this replica publishes next. */
  boolean isOpenOn(PartitionHandle replica) {
    return open && handle == replica;
  }

  void close() {
    open = false;
    handle.unwatch(this);
  }

  @Override
  public void published(PartitionView view) {
    FetchClient client = session.client();
    boolean wakes = client.mayProceed(position.fetchOffset(), before, view) || handle.isOffline();
    boolean urgent = !client.isFollower() || view.awaited() || handle.isOffline();
    if (wakes && urgent) {
      close(); // before the call wakes, which then opens another
    }
    session.changed(position, wakes, urgent);
  }

  @Override
  public void loaded() {
    published(handle.view());
  }

  @Override
  public boolean awaitsCommits() {
    return !session.client().isFollower();
  }

  @Override
  public void stopped() {
    open = false;
    session.changed(position, true, true);
  }
}
