package milena.schemas.core;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import milena.common.config.LogConfig;
import milena.schemas.core.format.Framing;

/**
 * An immutable snapshot of the registry. A method that must return something throws the REST API's
 * {@link RegistryError} if there is nothing. For configs and modes, a null subject means the whole
 * registry.
 */
public final class SchemaImage {

  public static final String TOPIC = LogConfig.SCHEMAS_TOPIC;
  public static final SchemaImage EMPTY = new SchemaLoader().image();

  /** Counts for each version, config and mode, so that the size limit also bounds their number. */
  static final int ENTRY_BYTES = 200;

  /** A tree of small objects takes several times the heap of its JSON text. */
  private static final int TREE_BYTES_PER_CHAR = 4;

  private static final String ALL_CONTEXTS = ":*:";
  private static final Pattern GUID =
      Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

  private final VersionTable table;
  private final Map<SchemaKey, ObjectNode> settings;
  private final Tombstones tombstones;
  private final int maxId;
  private final long endOffset;
  private final long sizeBytes;

  SchemaImage(
      VersionTable table,
      Map<SchemaKey, ObjectNode> settings,
      Tombstones tombstones,
      int maxId,
      long endOffset,
      long sizeBytes) {
    this.table = table;
    this.settings = settings;
    this.tombstones = tombstones;
    this.maxId = maxId;
    this.endOffset = endOffset;
    this.sizeBytes = sizeBytes;
  }

  /** Returns the highest id that was ever assigned. */
  public int maxId() {
    return maxId;
  }

  /** Returns the offset after the last record in this image. */
  public long endOffset() {
    return endOffset;
  }

  /** Returns the size that counts towards {@code milena.schema.max-bytes}. */
  public long sizeBytes() {
    return sizeBytes;
  }

  /** Returns sorted names. A subject counts as deleted when all its versions are. */
  public List<String> subjects(String prefix, Visibility visibility) {
    String start =
        prefix.startsWith(ALL_CONTEXTS) ? prefix.substring(ALL_CONTEXTS.length()) : prefix;
    return table.bySubject().tailMap(start).keySet().stream()
        .takeWhile(subject -> subject.startsWith(start))
        .filter(
            subject ->
                visibility == Visibility.ALL
                    || latest(subject).isPresent() == (visibility == Visibility.LIVE))
        .toList();
  }

  /** Returns a subject's versions in ascending order, which may be none. */
  public List<SchemaVersion> findVersions(String subject, Visibility visibility) {
    return table.of(subject).values().stream().filter(visibility::shows).toList();
  }

  /** Returns at least one version, in ascending order. */
  public List<SchemaVersion> versions(String subject, Visibility visibility) {
    requireSubject(subject, visibility);
    return findVersions(subject, visibility);
  }

  public Optional<SchemaVersion> latest(String subject) {
    return findVersion(subject, SchemaVersion.LATEST, Visibility.LIVE);
  }

  public SchemaVersion version(String subject, int version, Visibility visibility) {
    requireSubject(subject, visibility);
    return findVersion(subject, version, visibility)
        .orElseThrow(() -> versionNotFound(subject, version));
  }

  /** Returns the newest version whose metadata has all these properties. */
  public SchemaVersion latestWith(
      String subject, Map<String, String> properties, Visibility visibility) {
    requireSubject(subject, visibility);
    return newestFirst(subject, visibility)
        .filter(
            each ->
                each.definition()
                    .metadata()
                    .properties()
                    .entrySet()
                    .containsAll(properties.entrySet()))
        .findFirst()
        .orElseThrow(() -> schemaNotFoundIn(subject));
  }

  /** Returns the versions with this id in all subjects, including soft-deleted ones. */
  public List<SchemaVersion> withId(int id) {
    return table.byId().get(id);
  }

  public List<SchemaVersion> withGuid(UUID guid) {
    return table.byGuid().get(guid);
  }

  public List<SchemaVersion> namedBy(Framing framing) {
    return framing.guid() == null ? withId(framing.id()) : withGuid(framing.guid());
  }

  public SchemaVersion byId(int id) {
    return firstOf(withId(id), id);
  }

  public SchemaVersion byGuid(String guid) {
    return firstOf(parseGuid(guid).map(this::withGuid).orElse(List.of()), guid);
  }

  /** Returns the versions that refer directly to a subject, including soft-deleted ones. */
  public List<SchemaVersion> referencing(String subject) {
    return table.byReference().get(subject);
  }

  /** Returns the live versions that refer directly to a version. */
  public List<SchemaVersion> referencing(String subject, int version) {
    Predicate<SchemaReference> isTarget =
        each -> each.version() == version && each.subject().equals(subject);
    return referencing(subject).stream()
        .filter(
            each -> !each.isDeleted() && each.definition().references().stream().anyMatch(isTarget))
        .distinct()
        .toList();
  }

  /** Returns the subject that an alias stands for, or else the argument. Aliases do not chain. */
  public String resolveAlias(String subject) {
    return ownConfig(subject).flatMap(SubjectConfig::alias).orElse(subject);
  }

  /** Returns a config as the REST API shows it. */
  public ObjectNode config(String subject, boolean defaultToGlobal) {
    if (subject == null || defaultToGlobal) {
      return effectiveConfig(subject).toJson();
    }
    return ownConfig(subject)
        .orElseThrow(() -> notConfigured(RegistryError.CONFIG_NOT_FOUND, subject, "compatibility"))
        .toJson();
  }

  /** Returns a mode as the REST API shows it. */
  public ObjectNode mode(String subject, boolean defaultToGlobal) {
    if (subject == null || defaultToGlobal) {
      return effectiveMode(subject).toJson();
    }
    return ownMode(subject)
        .orElseThrow(() -> notConfigured(RegistryError.MODE_NOT_FOUND, subject, "mode"))
        .toJson();
  }

  Optional<SchemaVersion> findVersion(String subject, int version, Visibility visibility) {
    return version == SchemaVersion.LATEST
        ? newestFirst(subject, visibility).findFirst()
        : Optional.ofNullable(table.of(subject).get(version)).filter(visibility::shows);
  }

  Stream<SchemaVersion> newestFirst(String subject, Visibility visibility) {
    return table.of(subject).descendingMap().values().stream().filter(visibility::shows);
  }

  void requireSubject(String subject, Visibility visibility) {
    if (findVersion(subject, SchemaVersion.LATEST, visibility).isEmpty()) {
      throw subjectNotFound(subject);
    }
  }

  Optional<ObjectNode> setting(SchemaKey key) {
    return Optional.ofNullable(settings.get(key));
  }

  Optional<SubjectConfig> ownConfig(String subject) {
    return setting(new SchemaKey(SchemaKey.Type.CONFIG, subject)).map(SubjectConfig::new);
  }

  /** Takes each field from the subject's config, or else from the global config. */
  SubjectConfig effectiveConfig(String subject) {
    SubjectConfig inherited = subject == null ? SubjectConfig.DEFAULT : effectiveConfig(null);
    return ownConfig(subject).map(own -> inherited.with(own.fields())).orElse(inherited);
  }

  RegistryMode effectiveMode(String subject) {
    RegistryMode global = ownMode(null).orElse(RegistryMode.READWRITE);
    return global == RegistryMode.READONLY_OVERRIDE ? global : ownMode(subject).orElse(global);
  }

  private Optional<RegistryMode> ownMode(String subject) {
    return setting(new SchemaKey(SchemaKey.Type.MODE, subject)).map(RegistryMode::of);
  }

  VersionTable table() {
    return table;
  }

  Tombstones tombstones() {
    return tombstones;
  }

  static long sizeBytesOf(JsonNode tree) {
    return (long) TREE_BYTES_PER_CHAR * RegistryJson.write(tree).length;
  }

  static long sizeBytesOf(SchemaKey key, JsonNode setting) {
    return ENTRY_BYTES + key.toBytes().length + sizeBytesOf(setting);
  }

  static Optional<UUID> parseGuid(String text) {
    return GUID.matcher(text).matches() ? Optional.of(UUID.fromString(text)) : Optional.empty();
  }

  static RegistryError subjectNotFound(String subject) {
    return new RegistryError(RegistryError.SUBJECT_NOT_FOUND, "Subject '%s' not found.", subject);
  }

  static RegistryError versionNotFound(String subject, int version) {
    return new RegistryError(
        RegistryError.VERSION_NOT_FOUND, "Version %d not found in subject '%s'.", version, subject);
  }

  static RegistryError schemaNotFoundIn(String subject) {
    return new RegistryError(
        RegistryError.SCHEMA_NOT_FOUND, "Schema not found in subject '%s'.", subject);
  }

  private static RegistryError notConfigured(int code, String subject, String setting) {
    return new RegistryError(
        code,
        "Subject '%s' has no %s setting of its own. Add defaultToGlobal=true for the one in effect.",
        subject,
        setting);
  }

  private static SchemaVersion firstOf(List<SchemaVersion> versions, Object name) {
    if (versions.isEmpty()) {
      throw new RegistryError(RegistryError.SCHEMA_NOT_FOUND, "Schema %s not found.", name);
    }
    return versions.get(0);
  }
}
