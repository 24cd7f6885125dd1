package milena.log;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import milena.log.producer.AppendCheck;
import milena.log.producer.AppendOutcome;
import milena.log.producer.ProducerStates;
import milena.record.AppendOrigin;
import milena.record.ControlRecord;
import milena.record.RecordBatch;
import milena.record.VerificationGuard;

/** A log in memory for the transaction simulation, with the real producer checks and states. */
public final class MemoryLog {
  private final ProducerStates producers = new ProducerStates();
  private final List<RecordBatch> batches = new ArrayList<>();

  public long end() {
    return batches.isEmpty() ? 0 : batches.get(batches.size() - 1).nextOffset();
  }

  /** As {@link LogView#guard}. */
  public VerificationGuard guard(long producerId, short epoch, int sequence, boolean ownEpoch) {
    return producers.guard(producerId, epoch, sequence, ownEpoch);
  }

  /** As {@link PartitionLog#lastStableOffset}. */
  public long lastStableOffset(long highWatermark) {
    return producers.lastStableOffset(highWatermark);
  }

  /** As {@link PartitionLog#append}, of one batch. */
  public AppendOutcome append(ByteBuffer bytes, int leaderEpoch, AppendOrigin origin) {
    AppendOutcome objection = AppendCheck.objection(producers, bytes, end(), origin);
    if (objection != null) {
      return objection;
    }
    RecordBatch batch = RecordBatch.at(bytes, 0);
    batch.assign(end(), leaderEpoch);
    add(batch);
    return new AppendOutcome.Appended(batch.baseOffset(), batch.lastOffset());
  }

  private void add(RecordBatch batch) {
    producers.apply(
        batch, batch.baseOffset(), batch.isControl() ? ControlRecord.of(batch) : null, 0);
    batches.add(batch);
  }

  /** The batches from the one that contains the offset on. */
  public List<RecordBatch> read(long offset) {
    return batches.stream().filter(batch -> batch.lastOffset() >= offset).toList();
  }

  /** The log of a follower that has fetched the whole batches below the offset. */
  public MemoryLog replicatedUpTo(long offset) {
    MemoryLog copy = new MemoryLog();
    batches.stream().filter(batch -> batch.nextOffset() <= offset).forEach(copy::add);
    return copy;
  }
}
