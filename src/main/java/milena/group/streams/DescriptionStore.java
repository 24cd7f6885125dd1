package milena.group.streams;

import java.util.concurrent.CompletionStage;

/**
 * Stores the descriptions of topologies, in a plugin or in memory. A description is the structure
 * of that name in Kafka's protocol, as bytes. No method blocks or throws, and all may be called
 * from any thread.
 */
public interface DescriptionStore {

  /**
   * Why a description wasn't stored.
   *
   * @param isFinal whether another try is useless
   */
  record Failure(boolean isFinal, String why) {}

  /** Completes with null when the description is stored, and never fails. */
  CompletionStage<Failure> set(String groupId, int topologyEpoch, byte[] description);

  /** Completes with null if there is none. */
  CompletionStage<byte[]> get(String groupId, int topologyEpoch);

  CompletionStage<Void> delete(String groupId);
}
