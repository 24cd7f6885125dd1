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
 * @param isPaused whether nothing is copied for now
 * @param skippedMs by topic, when the source last deleted records before they were copied
 */
public record MirrorPolicy(
    MirrorOptions options,
    Set<String> promoted,
    boolean createsTopics,
    boolean isPaused,
    Map<String, Long> skippedMs) {
  private static final String SETTING = "config.";
  private static final String PROMOTED = "promoted.";
  private static final String SKIPPED = "skipped.";

  /** Release 0.7 reads this value of {@code acls} as false. */
  private static final String IGNORED = "ignored";

  static final EntryCodec<Optional<MirrorPolicy>> CODEC =
      EntryCodec.ofOptional(MirrorPolicy::decode, MirrorPolicy::encode);

  public MirrorPolicy {
    promoted = Set.copyOf(promoted);
    skippedMs = Map.copyOf(skippedMs);
  }

  public MirrorPolicy(MirrorOptions options, Set<String> promoted, boolean createsTopics) {
    this(options, promoted, createsTopics, false, Map.of());
  }

  public MirrorPolicy selecting(
      MirrorOptions newOptions, Set<String> newPromoted, boolean creates) {
    return new MirrorPolicy(newOptions, newPromoted, creates, isPaused, skippedMs);
  }

  public MirrorPolicy paused(boolean pauses) {
    return new MirrorPolicy(options, promoted, createsTopics, pauses, skippedMs);
  }

  public MirrorPolicy withSkipped(Map<String, Long> timesMs) {
    return new MirrorPolicy(options, promoted, createsTopics, isPaused, timesMs);
  }

  private static MirrorPolicy decode(Map<String, String> entries) {
    MirrorOptions options =
        new MirrorOptions(
            entries.get("topics"),
            entries.get("except"),
            entries.get("groups"),
            Boolean.parseBoolean(entries.get("acls")),
            Long.parseLong(entries.get("rate")),
            EntryCodec.withPrefix(SETTING, entries),
            Long.parseLong(entries.getOrDefault("delay", "0")),
            IGNORED.equals(entries.get("acls")));
    Map<String, Long> skippedMs = new HashMap<>();
    EntryCodec.withPrefix(SKIPPED, entries)
        .forEach((topic, timeMs) -> skippedMs.put(topic, Long.parseLong(timeMs)));
    return new MirrorPolicy(
        options,
        EntryCodec.withPrefix(PROMOTED, entries).keySet(),
        Boolean.parseBoolean(entries.get("creates")),
        entries.containsKey("paused"),
        skippedMs);
  }

  private Map<String, String> encode() {
    Map<String, String> entries = new HashMap<>();
    entries.put("topics", options.topics());
    entries.put("except", options.except());
    entries.put("groups", options.groups());
    entries.put("acls", options.ignoresAcls() ? IGNORED : Boolean.toString(options.acls()));
    entries.put("rate", Long.toString(options.bytesPerSecond()));
    entries.put("creates", Boolean.toString(createsTopics));
    options.topicSettings().forEach((setting, value) -> entries.put(SETTING + setting, value));
    promoted.forEach(topic -> entries.put(PROMOTED + topic, ""));
    skippedMs.forEach((topic, timeMs) -> entries.put(SKIPPED + topic, timeMs.toString()));
    if (isPaused) {
      entries.put("paused", "");
    }
    if (options.deletionDelayMs() > 0) {
      entries.put("delay", Long.toString(options.deletionDelayMs()));
    }
    return entries;
  }
}
