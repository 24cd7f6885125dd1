package milena.schemas.http;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import milena.common.ValidationConfig;
import milena.http.console.ClusterAccess;
import milena.http.console.HttpFailure;
import milena.http.console.Query;
import milena.http.console.TopicList;
import milena.schemas.core.SchemaReference;
import milena.schemas.core.SchemaVersion;
import milena.schemas.core.Visibility;
import milena.schemas.core.format.SchemaType;
import milena.schemas.core.view.SchemaDiff;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Describes a topic's subjects, and one version with its changes.
 *
 * @param shown null if the topic has no subject
 */
public record SchemasPage(List<String> subjects, Version shown) {
  private static final int LISTED_MAX = 100;
  private static final int LINES_MAX = 10_000;
  private static final int TEXT_CHARS_MAX = 256 << 10;

  /**
   * @param versions the numbers of the subject's newest versions
   * @param base the version that {@code lines} are compared with; the same one if it is the first
   * @param lines as {@link SchemaDiff} returns them
   * @param text to start a new version from; empty if it is too long
   */
  record Version(
      String subject,
      String compatibility,
      List<Integer> versions,
      int version,
      int id,
      SchemaType type,
      int base,
      List<String> lines,
      int omittedLines,
      String text,
      List<SchemaReference> references) {}

  public static SchemasPage of(ClusterAccess cluster, UserSchemas schemas, Query query) {
    String name = query.text("name", "");
    String topic = TopicList.find(cluster, name).name();
    return of(schemas, patterns(cluster, topic), query);
  }

  /** Describes one subject, which need not belong to a topic. */
  public static SchemasPage ofSubject(UserSchemas schemas, Query query) {
    String subject = query.text("subject", "");
    return new SchemasPage(List.of(subject), version(schemas, subject, query));
  }

  /** Returns the topic's own subjects, and the names and prefixes that its validation allows. */
  private static Stream<String> patterns(ClusterAccess cluster, String topic) {
    Map<String, String> configs =
        cluster.image().config(new ConfigResource(ConfigResource.Type.TOPIC, topic));
    return Stream.concat(
        Stream.of(topic + "-value", topic + "-key"),
        ValidationConfig.of(configs).subjects().stream());
  }

  private static SchemasPage of(UserSchemas schemas, Stream<String> patterns, Query query) {
    List<String> subjects =
        patterns
            .flatMap(
                pattern ->
                    pattern.endsWith("*")
                        ? schemas
                            .image()
                            .subjects(pattern.substring(0, pattern.length() - 1), Visibility.LIVE)
                            .stream()
                        : Stream.of(pattern))
            .distinct()
            .filter(subject -> !schemas.versions(subject).isEmpty())
            .limit(LISTED_MAX)
            .toList();
    return new SchemasPage(
        subjects,
        subjects.isEmpty()
            ? null
            : version(schemas, query.text("subject", subjects.get(0)), query));
  }

  private static Version version(UserSchemas schemas, String subject, Query query) {
    NavigableMap<Integer, SchemaVersion> versions = new TreeMap<>();
    schemas.versions(subject).forEach(each -> versions.put(each.version(), each));
    if (versions.isEmpty()) {
      throw HttpFailure.notFound("The subject " + subject);
    }
    SchemaVersion shown = choose(versions, query, "version", versions.lastKey());
    int previous = Objects.requireNonNullElse(versions.lowerKey(shown.version()), shown.version());
    SchemaVersion base = choose(versions, query, "base", previous);
    List<String> lines = SchemaDiff.between(base.definition(), shown.definition());
    String text = shown.definition().text();
    int count = Math.min(lines.size(), LINES_MAX);
    return new Version(
        subject,
        schemas.compatibility(shown.subject()),
        versions.descendingKeySet().stream().limit(LISTED_MAX).toList(),
        shown.version(),
        shown.id(),
        shown.definition().type(),
        base.version(),
        lines.subList(0, count),
        lines.size() - count,
        text.length() > TEXT_CHARS_MAX ? "" : text,
        shown.definition().references());
  }

  private static SchemaVersion choose(
      Map<Integer, SchemaVersion> versions, Query query, String parameter, int otherwise) {
    int number = (int) query.number(parameter, otherwise, 1, Integer.MAX_VALUE);
    if (!versions.containsKey(number)) {
      throw HttpFailure.notFound("Version " + number);
    }
    return versions.get(number);
  }
}
