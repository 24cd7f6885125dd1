package milena.metadata.decision;

import java.util.List;
import milena.common.Outcome;
import milena.metadata.ClusterEvent;
import milena.metadata.ClusterImage;
import org.apache.kafka.common.protocol.Errors;

/** Allocates producer ids in blocks. Ids are never reused. */
public final class ProducerIds {
  /** Kafka's block size. */
  public static final int BLOCK_SIZE = 1000;

  private ProducerIds() {}

  /** A block of ids from {@code first} on. */
  public record Block(Outcome outcome, long first, int count) {}

  public static Proposal<Block> allocate(ClusterImage image, int broker, long brokerEpoch) {
    if (!image.hasBroker(broker, brokerEpoch)) {
      return Proposal.reply(new Block(Outcome.of(Errors.STALE_BROKER_EPOCH), -1, 0));
    }
    long first = image.nextProducerId();
    if (first > Long.MAX_VALUE - BLOCK_SIZE) {
      return Proposal.reply(new Block(Outcome.of(Errors.UNKNOWN_SERVER_ERROR), -1, 0));
    }
    return new Proposal<>(
        List.of(new ClusterEvent.ProducerIdsAllocated(first + BLOCK_SIZE)),
        new Block(Outcome.SUCCESS, first, BLOCK_SIZE));
  }
}
