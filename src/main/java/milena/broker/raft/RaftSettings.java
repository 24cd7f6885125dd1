package milena.broker.raft;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Holds the settings of a voter.
 *
 * @param nodeId this node's id
 * @param voters the ids of the first voters, this one included; none if it joins a cluster
 * @param metadataDirectory the log directory with the metadata log
 * @param electionTimeoutMs about how long a leader may be silent
 */
public record RaftSettings(
    int nodeId, List<Integer> voters, Path metadataDirectory, int electionTimeoutMs) {

  /** Can't clash with partitions, whose directories end in a dash and a number. */
  public static final String DIRECTORY = "__metadata.raft";

  public RaftSettings {
    voters = List.copyOf(voters);
    if (!voters.isEmpty() && !voters.contains(nodeId)) {
      throw new IllegalArgumentException(
          "Node %d is not among the voters %s".formatted(nodeId, voters));
    }
  }

  public RaftSettings(int nodeId, List<Integer> voters, Path metadataDirectory) {
    this(nodeId, voters, metadataDirectory, 1_000);
  }

  /** The timeout of requests: a silent voter must not unseat the leader. */
  public Duration requestTimeout() {
    return Duration.ofMillis(electionTimeoutMs / 2);
  }

  Path raftDirectory() {
    return metadataDirectory.resolve(DIRECTORY);
  }

  /** Ratis's directory of the only group. */
  static Path groupDirectory(Path metadataDirectory) {
    return metadataDirectory
        .resolve(DIRECTORY)
        .resolve(RatisMetadataLog.GROUP.getUuid().toString());
  }
}
