package milena.node.recovery;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import milena.common.OffsetAndEpoch;
import milena.common.StartFailure;
import org.apache.kafka.common.TopicPartition;

/**
 * Describes what is left on one node. As a JSON file, it goes to the node that recovers the
 * cluster.
 *
 * @param clusterId null if the node's directories name none
 * @param allowsWithoutAcls whether the node has an authorizer that opens resources without ACLs;
 *     null on a dedicated controller without an authorizer
 * @param hasKeys whether the node has a key file
 * @param coordinators what the node shows of the partition counts of these topics
 */
record Inventory(
    int nodeId,
    String clusterId,
    long createdMs,
    Boolean allowsWithoutAcls,
    boolean hasKeys,
    Map<HashedTopic, HashedTopic.Evidence> coordinators,
    List<Metadata> metadata,
    List<Replica> replicas) {
  private static final ObjectMapper JSON =
      new ObjectMapper().enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES);

  /**
   * What can be read of one metadata log.
   *
   * @param image in the format of {@link ImageCodec}
   */
  record Metadata(String path, byte[] image, long lostEntries) {}

  /**
   * A partition directory.
   *
   * @param topicId null if the directory has lost it
   * @param createdMs distinguishes topics that had the same name
   * @param end of the last batch
   * @param leaderEpoch the highest one that the replica has seen
   * @param key the name of the key that encrypts the newest records; null for none
   * @param blocked whether it is a stray whose name another directory has taken
   */
  record Replica(
      String path,
      String directoryId,
      String topic,
      int partition,
      String topicId,
      long createdMs,
      OffsetAndEpoch end,
      int leaderEpoch,
      String key,
      boolean tiered,
      boolean compacted,
      boolean blocked) {
    TopicPartition name() {
      return new TopicPartition(topic, partition);
    }

    Replica asBlocked() {
      return new Replica(
          path,
          directoryId,
          topic,
          partition,
          topicId,
          createdMs,
          end,
          leaderEpoch,
          key,
          tiered,
          compacted,
          true);
    }
  }

  static Inventory read(Path file) throws IOException {
    try {
      return JSON.readValue(Files.readAllBytes(file), Inventory.class);
    } catch (JacksonException e) {
      throw new StartFailure(
          file
              + " is not a complete inventory. Create it with 'milena recover --prepare' of this release.");
    }
  }

  byte[] encode() throws IOException {
    return JSON.writeValueAsBytes(this);
  }
}
