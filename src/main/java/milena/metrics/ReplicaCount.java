package milena.metrics;

/** Lists the counters that a broker keeps for its replicas. */
public enum ReplicaCount {
  MESSAGES_IN("MessagesInPerSec", "Records appended by producers.", true),
  BYTES_IN("BytesInPerSec", "Bytes appended by producers.", true),
  BYTES_OUT("BytesOutPerSec", "Bytes sent to consumers.", true),
  BYTES_REJECTED("BytesRejectedPerSec", "Bytes of batches above max.message.bytes.", true),
  PRODUCED("TotalProduceRequestsPerSec", "Produce requests, counted per partition.", true),
  PRODUCE_FAILED(
      "FailedProduceRequestsPerSec", "Failed produce requests, counted per partition.", true),
  FETCHED("TotalFetchRequestsPerSec", "Fetch requests, counted per partition.", true),
  FETCH_FAILED("FailedFetchRequestsPerSec", "Failed fetch requests, counted per partition.", true),
  BEHIND_TIER(
      "BuildRemoteLogAuxStateRequestsPerSec",
      "Attempts by followers to skip records in remote storage.",
      true),
  BEHIND_TIER_FAILED(
      "BuildRemoteLogAuxStateErrorsPerSec",
      "Failed attempts by followers to skip records in remote storage.",
      true),
  REPLICATION_BYTES_IN("ReplicationBytesInPerSec", "Bytes fetched from leaders.", false),
  REPLICATION_BYTES_OUT("ReplicationBytesOutPerSec", "Bytes sent to followers.", false),
  REASSIGNMENT_BYTES_IN(
      "ReassignmentBytesInPerSec", "Bytes fetched by replicas that are being added.", false),
  REASSIGNMENT_BYTES_OUT(
      "ReassignmentBytesOutPerSec", "Bytes sent to replicas that are being added.", false),
  INVALID_CRC("InvalidMessageCrcRecordsPerSec", "Batches rejected for an invalid CRC.", false),
  INVALID_VERSION(
      "InvalidMagicNumberRecordsPerSec",
      "Batches rejected for an unsupported record format.",
      false),
  INVALID_OFFSETS(
      "InvalidOffsetOrSequenceRecordsPerSec",
      "Batches rejected for invalid offsets or sequence numbers.",
      false),
  MISSING_KEY(
      "NoKeyCompactedTopicRecordsPerSec",
      "Batches rejected by compacted topics because a record has no key.",
      false),
  ISR_SHRINKS("IsrShrinksPerSec", "ISR changes in which followers left.", false),
  ISR_EXPANDS("IsrExpandsPerSec", "ISR changes in which followers joined.", false),
  ISR_FAILED("FailedIsrUpdatesPerSec", "ISR changes that the controller rejected.", false);

  final Family family;
  final boolean byTopic;

  ReplicaCount(String name, String help, boolean byTopic) {
    String type = name.contains("Isr") ? "ReplicaManager" : "BrokerTopicMetrics";
    this.family =
        byTopic
            ? Family.counter("kafka.server", type, name, help, "topic")
            : Family.counter("kafka.server", type, name, help);
    this.byTopic = byTopic;
  }
}
