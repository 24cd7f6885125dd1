package milena.broker.raft;

import akka.actor.AbstractExtensionId;
import akka.actor.ActorSystem;
import akka.actor.ClassicActorSystemProvider;
import akka.actor.ExtendedActorSystem;
import akka.actor.Extension;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Gives plugins, which Akka creates by class name, access to their node's metadata log. There is
 * one per actor system, since nodes can share a JVM.
 */
public final class MetadataLogs extends AbstractExtensionId<MetadataLogs.Holder> {
  private static final MetadataLogs ID = new MetadataLogs();

  private MetadataLogs() {}

  /** Holds one actor system's log. */
  public static final class Holder implements Extension {
    private final AtomicReference<MetadataLog> log = new AtomicReference<>();

    private Holder() {}
  }

  /** Sets the log of an actor system, before anything is persisted. */
  public static void provide(ClassicActorSystemProvider system, MetadataLog log) {
    if (!ID.get(system).log.compareAndSet(null, log)) {
      throw new IllegalStateException("This actor system has a metadata log already");
    }
  }

  static MetadataLog of(ActorSystem system) {
    return Optional.ofNullable(ID.get(system).log.get())
        .orElseThrow(
            () -> new IllegalStateException("This actor system was given no metadata log"));
  }

  @Override
  public Holder createExtension(ExtendedActorSystem system) {
    return new Holder();
  }
}
