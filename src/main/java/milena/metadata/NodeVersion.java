package milena.metadata;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * What a node has announced about its release.
 *
 * @param version the latest {@link FormatVersion} that it reads
 * @param run the process that has announced it
 * @param unmarkedEpoch the last broker epoch of a release that left no run mark
 */
public record NodeVersion(int version, long run, Optional<Long> unmarkedEpoch) {
  private static final String VERSION = "metadata.version";
  private static final String RUN = "run";
  private static final String UNMARKED_EPOCH = "unmarked.epoch";

  static final EntryCodec<Optional<NodeVersion>> CODEC =
      EntryCodec.ofOptional(NodeVersion::decode, NodeVersion::encode);

  private static NodeVersion decode(Map<String, String> entries) {
    return new NodeVersion(
        Integer.parseInt(entries.get(VERSION)),
        Long.parseLong(entries.getOrDefault(RUN, "0")),
        Optional.ofNullable(entries.get(UNMARKED_EPOCH)).map(Long::valueOf));
  }

  private Map<String, String> encode() {
    Map<String, String> entries = new HashMap<>();
    entries.put(VERSION, Integer.toString(version));
    entries.put(RUN, Long.toString(run));
    unmarkedEpoch.ifPresent(epoch -> entries.put(UNMARKED_EPOCH, epoch.toString()));
    return entries;
  }
}
