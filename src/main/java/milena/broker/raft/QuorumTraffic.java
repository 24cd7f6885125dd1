package milena.broker.raft;

import akka.actor.AbstractExtensionId;
import akka.actor.ClassicActorSystemProvider;
import akka.actor.ExtendedActorSystem;
import akka.actor.Extension;
import java.util.concurrent.atomic.LongAdder;
import milena.metrics.Family;
import milena.metrics.Family.Kind;
import milena.metrics.Metrics;
import milena.metrics.Samples;

/**
 * Counts the requests with which a node replicates the metadata log, those that it sends and those
 * that it serves. Bytes are those of the contents, without Akka's envelopes. Thread-safe.
 */
public final class QuorumTraffic implements Extension, Metrics.Source {
  private static final Family REQUESTS = counter("request", "Requests to or from other nodes.");
  private static final Family RESPONSES = counter("response", "Responses to these requests.");
  private static final Family INCOMING = counter("incoming-byte", "Bytes from other nodes.");
  private static final Family OUTGOING = counter("outgoing-byte", "Bytes to other nodes.");

  private static final AbstractExtensionId<QuorumTraffic> ID =
      new AbstractExtensionId<>() {
        @Override
        public QuorumTraffic createExtension(ExtendedActorSystem system) {
          return new QuorumTraffic();
        }
      };

  private final LongAdder requests = new LongAdder();
  private final LongAdder responses = new LongAdder();
  private final LongAdder incomingBytes = new LongAdder();
  private final LongAdder outgoingBytes = new LongAdder();

  private QuorumTraffic() {}

  /** The counts of the node that has this actor system. */
  public static QuorumTraffic of(ClassicActorSystemProvider system) {
    return ID.get(system);
  }

  private static Family counter(String what, String help) {
    return Family.attribute(
        Kind.COUNTER,
        "kafka_server_raftchannelmetrics_" + what.replace('-', '_') + "_total",
        "kafka.server",
        "raft-channel-metrics",
        what + "-total",
        help);
  }

  void sent(int requestBytes) {
    requests.increment();
    outgoingBytes.add(requestBytes);
  }

  void responded(int responseBytes) {
    responses.increment();
    incomingBytes.add(responseBytes);
  }

  void served(int requestBytes, int responseBytes) {
    sent(responseBytes);
    responded(requestBytes);
  }

  @Override
  public void read(Samples samples) {
    samples.add(REQUESTS, requests.sum());
    samples.add(RESPONSES, responses.sum());
    samples.add(INCOMING, incomingBytes.sum());
    samples.add(OUTGOING, outgoingBytes.sum());
  }
}
