package milena.broker.partition;

import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import milena.common.TopicIdPartition;
import milena.metrics.ReplicaCounter;
import milena.tiering.runtime.cache.TierCache;

/** A replica without an actor or a log; it shows the view that a test publishes. */
public final class TestReplica implements PartitionHandle {
  private final CopyOnWriteArrayList<Watcher> watchers = new CopyOnWriteArrayList<>();
  private final ReplicaCounter counter = new ReplicaCounter();
  private final ReplicaDirectory directory;
  private volatile PartitionView view;
  private PartitionRegistry registry;

  public TestReplica(PartitionView view, ReplicaDirectory directory) {
    this.view = view;
    this.directory = directory;
  }

  public TestReplica enter(PartitionRegistry ofNode) {
    registry = ofNode;
    registry.enter(this);
    return this;
  }

  public int watchers() {
    return watchers.size();
  }

  public void publish(PartitionView next) {
    view = next;
    watchers.forEach(watcher -> watcher.published(next));
  }

  @Override
  public TopicIdPartition id() {
    return view.id();
  }

  @Override
  public Recipient<PartitionReplica.Command> replica() {
    return message -> {};
  }

  @Override
  public PartitionView view() {
    return view;
  }

  @Override
  public ReplicaCounter counter() {
    return counter;
  }

  @Override
  public ReplicaDirectory directory() {
    return directory;
  }

  @Override
  public boolean isOffline() {
    return false;
  }

  @Override
  public Optional<TierCache> cache() {
    return registry == null ? Optional.empty() : registry.cache();
  }

  @Override
  public void loaded() {
    watchers.forEach(Watcher::loaded);
  }

  @Override
  public void watch(Watcher watcher) {
    watchers.add(watcher);
  }

  @Override
  public void unwatch(Watcher watcher) {
    watchers.remove(watcher);
  }
}
