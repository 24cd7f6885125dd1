package milena.kafka.api.transaction;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import milena.broker.partition.FilePartition;
import milena.broker.partition.PartitionReplica.Append;
import milena.broker.partition.PartitionReplica.AppendResult;
import milena.common.ProducerIdAndEpoch;
import milena.kafka.api.RequestContexts;
import milena.kafka.api.data.LocalTopics;
import milena.record.AppendOrigin;
import milena.record.ControlRecord;
import milena.record.RecordBatch;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.After;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class WriteTxnMarkersHandlerTest extends JUnitSuite {
  private final LocalTopics topics = new LocalTopics();
  private final CompletableFuture<Errors> ofGroups = new CompletableFuture<>();
  private final WriteTxnMarkersHandler handler =
      new WriteTxnMarkersHandler(
          topics.partitions().images(),
          topics.registry(),
          (partition, marker, producer, version) -> {
            assertEquals(3, partition);
            assertEquals(new ControlRecord(true, 9), marker);
            assertEquals(new ProducerIdAndEpoch(7, (short) 5), producer);
            return ofGroups;
          },
          30_000);

  @After
  public void close() {
    topics.close();
  }

  @Test
  public void eachPartitionGetsItsMarkerAndOffsetsThroughTheirGroups() {
    topics.topic("t", 2);
    FilePartition partition = topics.host("t", 0);
    var response =
        handler
            .handle(RequestContexts.version(2), request("t", 0, "t", 1, "__consumer_offsets", 3))
            .toCompletableFuture();
    Append append = (Append) partition.inbox.receiveMessage();
    assertEquals(new AppendOrigin.Marker(2), append.origin());
    assertEquals("committed before it is answered", -1, append.acks());
    RecordBatch batch = RecordBatch.at(append.records(), append.records().position());
    assertTrue(batch.isControl() && batch.isTransactional());
    assertEquals(7, batch.producerId());
    assertEquals(5, batch.producerEpoch());
    append.listener().completed(AppendResult.rejected(Errors.INVALID_PRODUCER_EPOCH, null, 0));
    assertFalse("the groups have not taken their offsets yet", response.isDone());
    ofGroups.complete(Errors.NONE);
    assertEquals(
        Map.of(
            "t-0", Errors.INVALID_PRODUCER_EPOCH,
            "t-1", Errors.UNKNOWN_TOPIC_OR_PARTITION,
            "__consumer_offsets-3", Errors.NONE),
        errors(response.join()));
  }

  private static WriteTxnMarkersRequestData request(Object... partitions) {
    WritableTxnMarker marker =
        new WritableTxnMarker()
            .setProducerId(7)
            .setProducerEpoch((short) 5)
            .setCoordinatorEpoch(9)
            .setTransactionResult(true)
            .setTransactionVersion((byte) 2);
    for (int i = 0; i < partitions.length; i += 2) {
      marker
          .topics()
          .add(
              new WritableTxnMarkerTopic()
                  .setName((String) partitions[i])
                  .setPartitionIndexes(List.of((Integer) partitions[i + 1])));
    }
    return new WriteTxnMarkersRequestData().setMarkers(List.of(marker));
  }

  private static Map<String, Errors> errors(WriteTxnMarkersResponseData response) {
    Map<String, Errors> errors = new TreeMap<>();
    assertEquals(7, response.markers().get(0).producerId());
    for (var topic : response.markers().get(0).topics()) {
      for (var each : topic.partitions()) {
        errors.put(topic.name() + "-" + each.partitionIndex(), Errors.forCode(each.errorCode()));
      }
    }
    return errors;
  }
}
