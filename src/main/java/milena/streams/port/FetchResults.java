package milena.streams.port;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import milena.record.AbortedTransaction;
import milena.record.RecordBatch;
import milena.record.RecordBatches;
import milena.streams.link.ReadResponse;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Converts a partition of a Fetch response into what the engine reads. */
final class FetchResults {
  private FetchResults() {}

  /**
   * Drops the incomplete batch with which Apache Kafka may end the records, and finds the end of
   * each aborted transaction, since a response only says where they begin.
   */
  static ReadResponse respond(PartitionData data) {
    Errors error = Errors.forCode(data.errorCode());
    if (error != Errors.NONE || !(data.records() instanceof MemoryRecords fetched)) {
      return ReadResponse.empty(error, data.highWatermark());
    }
    ByteBuffer records = fetched.buffer().slice();
    Map<Long, TreeSet<Long>> markersByProducer = new HashMap<>();
    RecordBatches batches = new RecordBatches().wrap(records);
    while (batches.next()) {
      RecordBatch batch = batches.batch();
      if (batch.isControl()) {
        markersByProducer
            .computeIfAbsent(batch.producerId(), producer -> new TreeSet<>())
            .add(batch.baseOffset());
      }
    }
    if (batches.ending() == RecordBatches.Ending.TORN) {
      records.limit(batches.position());
    }
    List<AbortedTransaction> aborted = new ArrayList<>();
    if (data.abortedTransactions() != null) {
      for (FetchResponseData.AbortedTransaction each : data.abortedTransactions()) {
        TreeSet<Long> markers = markersByProducer.get(each.producerId());
        Long end = markers == null ? null : markers.ceiling(each.firstOffset());
        aborted.add(
            new AbortedTransaction(
                each.producerId(), each.firstOffset(), end == null ? Long.MAX_VALUE : end));
      }
    }
    return new ReadResponse(Errors.NONE, data.highWatermark(), aborted, records);
  }
}
