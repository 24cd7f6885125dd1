package milena.metrics;

/** What the replicas of a broker count. */
public enum ReplicaCount {
  MESSAGES_IN("MessagesInPerSec", "Records appended by producers.", true),
  BYTES_IN("BytesInPerSec", "Bytes appended by producers.", true),
  BYTES_OUT("BytesOutPerSec", "Bytes sent to consumers.", true),
  BYTES_REJECTED("BytesRejectedPerSec", "Bytes of batches above max.message.bytes.", true),
  PRODUCED("TotalProduceRequestsPerSec", "Appends to single partitions.", true),
  PRODUCE_FAILED(
      "FailedProduceRequestsPerSec", "Appends to single partitions that were refused.", true),
  FETCHED("TotalFetchRequestsPerSec", "Reads of single partitions.", true),
  FETCH_FAILED("FailedFetchRequestsPerSec", "Reads of single partitions that failed.", true),
  BEHIND_TIER(
      "BuildRemoteLogAuxStateRequestsPerSec",
      "Times that followers were to skip tiered records.",
      true),
  BEHIND_TIER_FAILED(
      "BuildRemoteLogAuxStateErrorsPerSec",
      "Times that followers failed to skip tiered records.",
      true),
  REPLICATION_BYTES_IN("ReplicationBytesInPerSec", "Bytes fetched from leaders.", false),
  REPLICATION_BYTES_OUT("ReplicationBytesOutPerSec", "Bytes sent to followers.", false),
  REASSIGNMENT_BYTES_IN(
      "ReassignmentBytesInPerSec", "Bytes fetched by replicas that are being added.", false),
  REASSIGNMENT_BYTES_OUT(
      "ReassignmentBytesOutPerSec", "Bytes sent to replicas that are being added.", false),
  INVALID_CRC("InvalidMessageCrcRecordsPerSec", "Batches refused for a wrong checksum.", false),
  INVALID_VERSION(
      "InvalidMagicNumberRecordsPerSec", "Batches refused for their old format.", false),
  INVALID_OFFSETS(
      "InvalidOffsetOrSequenceRecordsPerSec",
      "Batches refused for wrong offsets or sequence numbers.",
      false),
  MISSING_KEY(
      "NoKeyCompactedTopicRecordsPerSec",
      "Batches refused by compacted topics, since a record has no key.",
      false),
  ISR_SHRINKS("IsrShrinksPerSec", "ISR changes in which followers left.", false),
  ISR_EXPANDS("IsrExpandsPerSec", "ISR changes in which followers joined.", false),
  ISR_FAILED("FailedIsrUpdatesPerSec", "ISR changes that the controller refused.", false);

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
