package milena.node;

import akka.actor.ActorRef;
import akka.actor.ExtendedActorSystem;
import akka.remote.artery.RemoteInstrument;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import milena.testkit.MilenaCluster;

/** Counts the actor messages between the nodes of this JVM. Akka creates it by its name. */
public final class MessageCounts extends RemoteInstrument {
  private static final Map<String, LongAdder> BY_TYPE = new ConcurrentHashMap<>();
  private static final LongAdder OF_CONTROLLERS = new LongAdder();

  private final boolean isController;

  public MessageCounts(ExtendedActorSystem system) {
    isController = system.settings().config().getStringList("akka.cluster.roles").isEmpty();
  }

  /** Makes all nodes of a cluster count. */
  public static MilenaCluster.Builder in(MilenaCluster.Builder cluster) {
    return cluster.config(
        "milena.akka.remote.artery.advanced.instruments.0", MessageCounts.class.getName());
  }

  /** The messages that were sent since the last call, by type. */
  public static Map<String, Long> takeSent() {
    Map<String, Long> sent = new TreeMap<>();
    BY_TYPE.forEach((type, count) -> sent.put(type, count.sumThenReset()));
    sent.values().removeIf(count -> count == 0);
    return sent;
  }

  /** The messages that dedicated controllers have sent and received since the last call. */
  public static long takeOfControllers() {
    return OF_CONTROLLERS.sumThenReset();
  }

  @Override
  public byte identifier() {
    return 20;
  }

  @Override
  public void remoteWriteMetadata(ActorRef to, Object message, ActorRef from, ByteBuffer buffer) {}

  @Override
  public void remoteReadMetadata(ActorRef to, Object message, ActorRef from, ByteBuffer buffer) {}

  @Override
  public void remoteMessageSent(ActorRef to, Object message, ActorRef from, int size, long time) {
    Object payload =
        message instanceof akka.actor.ActorSelectionMessage selected ? selected.msg() : message;
    BY_TYPE
        .computeIfAbsent(payload.getClass().getSimpleName(), type -> new LongAdder())
        .increment();
    OF_CONTROLLERS.add(isController ? 1 : 0);
  }

  @Override
  public void remoteMessageReceived(
      ActorRef to, Object message, ActorRef from, int size, long time) {
    OF_CONTROLLERS.add(isController ? 1 : 0);
  }
}
