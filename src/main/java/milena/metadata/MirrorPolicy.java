package milena.metadata;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Says what is mirrored from one source.
 *
 * @param promoted the topics that were promoted, which are never mirrored again, even if deleted
 * @param createsTopics false once all mirrors were promoted
 */
public record MirrorPolicy(MirrorOptions options, Set<String> promoted, boolean createsTopics) {
  private static final String SETTING = "config.";
  private static final String PROMOTED = "promoted.";

  static final EntryCodec<Optional<MirrorPolicy>> CODEC =
      EntryCodec.ofOptional(MirrorPolicy::decode, MirrorPolicy::encode);

  public MirrorPolicy {
    promoted = Set.copyOf(promoted);
  }

  private static MirrorPolicy decode(Map<String, String> entries) {
    MirrorOptions options =
        new MirrorOptions(
            entries.get("topics"),
            entries.get("except"),
            entries.get("groups"),
            Boolean.parseBoolean(entries.get("acls")),
            Long.parseLong(entries.get("rate")),
            EntryCodec.withPrefix(SETTING, entries));
    return new MirrorPolicy(
        options,
        EntryCodec.withPrefix(PROMOTED, entries).keySet(),
        Boolean.parseBoolean(entries.get("creates")));
  }

  private Map<String, String> encode() {
    Map<String, String> entries = new HashMap<>();
    entries.put("topics", options.topics());
    entries.put("except", options.except());
    entries.put("groups", options.groups());
    entries.put("acls", Boolean.toString(options.acls()));
    entries.put("rate", Long.toString(options.bytesPerSecond()));
    entries.put("creates", Boolean.toString(createsTopics));
    options.topicSettings().forEach((setting, value) -> entries.put(SETTING + setting, value));
    promoted.forEach(topic -> entries.put(PROMOTED + topic, ""));
    return entries;
  }
}
