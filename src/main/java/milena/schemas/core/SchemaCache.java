package milena.schemas.core;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import milena.schemas.core.format.InvalidSchema;
import milena.schemas.core.format.ParsedSchema;
import milena.schemas.core.format.SchemaSource;
import milena.schemas.core.format.SchemaType;

/**
 * Resolves references and parses schemas, and keeps the most recently used results. It is keyed by
 * text, so it stays correct for every image. Thread-safe.
 */
public final class SchemaCache {

  /** A parsed schema takes about this many bytes of heap per character of its text. */
  private static final int BYTES_PER_CHAR = 16;

  private static final int ENTRY_BYTES = 2048;

  private final long maxBytes = Runtime.getRuntime().maxMemory() / 10;
  private final Map<SchemaSource, ParsedSchema> parsed = new LinkedHashMap<>(16, 0.75f, true);
  private long bytes;

  /**
   * Returns a stored schema in parsed form. Do not call this on an event loop.
   *
   * @throws InvalidSchema if it is invalid, or one of its references no longer exists
   */
  public ParsedSchema parse(SchemaImage image, SchemaVersion version) {
    return parse(image, version.context(), version.definition());
  }

  ParsedSchema parse(SchemaImage image, String context, SchemaDefinition definition) {
    SchemaSource source = sourceOf(image, context, definition);
    ParsedSchema schema = get(source);
    if (schema == null) {
      schema = Formats.parseStored(source);
      put(source, schema);
    }
    return schema;
  }

  static SchemaSource sourceOf(SchemaImage image, String context, SchemaDefinition definition) {
    return definition.resolve(
        context,
        (from, reference) -> {
          SchemaVersion target = resolve(image, from, definition.type(), reference, Visibility.ALL);
          return Map.entry(target.context(), target.definition());
        });
  }

  /** Rejects a new schema in which one name stands for different schemas of two subjects. */
  static void requireDistinctNames(SchemaImage image, String context, SchemaDefinition definition) {
    Map<String, SchemaVersion> byName = new HashMap<>();
    Set<SchemaKey> visited = new HashSet<>();
    Queue<Map.Entry<String, SchemaDefinition>> open =
        new ArrayDeque<>(List.of(Map.entry(context, definition)));
    while (!open.isEmpty()) {
      var from = open.remove();
      for (SchemaReference reference : from.getValue().references()) {
        SchemaVersion target =
            resolve(image, from.getKey(), definition.type(), reference, Visibility.ALL);
        // A JSON schema finds "./a" under the name "a" too.
        SchemaVersion other =
            byName.putIfAbsent(reference.name().replaceFirst("^\\./", ""), target);
        if (other == null
            || (!other.subject().equals(target.subject()) && visited.add(target.key()))) {
          open.add(Map.entry(target.context(), target.definition()));
        }
        if (other != null
            && !other.subject().equals(target.subject())
            && !other.definition().text().equals(target.definition().text())) {
          throw new InvalidSchema(
              "the reference name '%s' stands for both subject '%s' and subject '%s'"
                  .formatted(reference.name(), other.subject(), target.subject()));
        }
      }
    }
  }

  static SchemaVersion resolve(
      SchemaImage image,
      String context,
      SchemaType type,
      SchemaReference reference,
      Visibility visibility) {
    SchemaVersion target =
        image
            .findVersion(reference.subjectFrom(context), reference.version(), visibility)
            .orElse(null);
    if (target == null || target.definition().type() != type) {
      throw new InvalidSchema(
          "the reference '%s' names version %d of subject '%s', which %s"
              .formatted(
                  reference.name(),
                  reference.version(),
                  reference.subject(),
                  target == null ? "does not exist. Register it first" : "is not of type " + type));
    }
    return target;
  }

  private synchronized ParsedSchema get(SchemaSource source) {
    return parsed.get(source);
  }

  private synchronized void put(SchemaSource source, ParsedSchema schema) {
    if (parsed.put(source, schema) == null) {
      bytes += sizeBytesOf(source);
    }
    Iterator<SchemaSource> oldest = parsed.keySet().iterator();
    while (bytes > maxBytes && parsed.size() > 1) {
      bytes -= sizeBytesOf(oldest.next());
      oldest.remove();
    }
  }

  private static long sizeBytesOf(SchemaSource source) {
    long referencedChars = source.references().values().stream().mapToLong(String::length).sum();
    return ENTRY_BYTES + BYTES_PER_CHAR * (source.text().length() + referencedChars);
  }
}
