package milena.schemas.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import milena.schemas.core.format.InvalidSchema;
import milena.schemas.core.format.SchemaSource;
import milena.schemas.core.format.SchemaType;

/** Everything that a schema id stands for. */
public record SchemaDefinition(
    SchemaType type,
    String text,
    List<SchemaReference> references,
    SchemaMetadata metadata,
    RuleSet ruleSet) {
  static final int MAX_REFERENCES = 1000;

  /**
   * Reads the fields that requests, responses and stored records share. It does not parse the text.
   *
   * @throws InvalidSchema if a field has the wrong type
   */
  public static SchemaDefinition of(JsonNode json) {
    List<SchemaReference> references = new ArrayList<>();
    RegistryJson.array(json, "references")
        .forEach(each -> references.add(SchemaReference.of(each)));
    return new SchemaDefinition(
        typeOf(RegistryJson.text(json, "schemaType", "")),
        RegistryJson.text(json, "schema", ""),
        List.copyOf(references),
        SchemaMetadata.of(json, "metadata"),
        RuleSet.of(json, "ruleSet"));
  }

  private static SchemaType typeOf(String name) {
    try {
      return name.isEmpty() ? SchemaType.AVRO : SchemaType.valueOf(name);
    } catch (IllegalArgumentException e) {
      throw new InvalidSchema("schemaType must be AVRO, JSON or PROTOBUF, not '" + name + "'");
    }
  }

  SchemaDefinition withText(String newText) {
    return new SchemaDefinition(type, newText, references, metadata, ruleSet);
  }

  SchemaDefinition withReferences(List<SchemaReference> newReferences) {
    return new SchemaDefinition(type, text, newReferences, metadata, ruleSet);
  }

  SchemaDefinition withContract(SchemaMetadata newMetadata, RuleSet newRules) {
    return new SchemaDefinition(type, text, references, newMetadata, newRules);
  }

  /** Returns whether the text has one of the annotations in which Confluent's clients keep tags. */
  boolean mayHaveInlineTags() {
    return type == SchemaType.PROTOBUF
        ? text.contains("_meta)") && text.contains("tags")
        : text.contains("confluent:tags");
  }

  /** Adds the fields that are not empty, in Confluent's order. */
  ObjectNode addTo(ObjectNode json) {
    json.put("schemaType", type.name());
    references.forEach(each -> json.withArrayProperty("references").add(each.toJson()));
    RegistryJson.setUnlessEmpty(json, "metadata", metadata.toJson());
    RegistryJson.setUnlessEmpty(json, "ruleSet", ruleSet.toJson());
    return json.put("schema", text);
  }

  long sizeBytes() {
    boolean isPlain = references.isEmpty() && metadata.isEmpty() && ruleSet.isEmpty();
    return text.length()
        + (isPlain ? 0 : SchemaImage.sizeBytesOf(withText("").addTo(RegistryJson.newObject())));
  }

  /** Computes the GUID, an MD5 hash that is the same in every Confluent-compatible registry. */
  UUID guid() {
    MessageDigest md5 = newMd5();
    md5.update(text.getBytes(UTF_8));
    for (SchemaReference each : references) {
      md5.update((each.name() + each.subject()).getBytes(UTF_8));
      md5.update(ByteBuffer.allocate(Integer.BYTES).putInt(each.version()).array());
    }
    if (!metadata.isEmpty()) {
      addSection(md5, metadata.guidParts());
    }
    if (!ruleSet.isEmpty()) {
      addSection(md5, ruleSet.guidParts());
    }
    ByteBuffer hash = ByteBuffer.wrap(md5.digest());
    return new UUID(hash.getLong(), hash.getLong());
  }

  private static void addSection(MessageDigest md5, List<String> parts) {
    md5.update((byte) 1);
    parts.forEach(part -> md5.update(part.getBytes(UTF_8)));
  }

  private static MessageDigest newMd5() {
    try {
      return MessageDigest.getInstance("MD5");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("Schema GUIDs need MD5, which this JVM lacks", e);
    }
  }

  /** Finds the context and the schema of a reference that is made in a context. */
  public interface Resolver {
    Map.Entry<String, SchemaDefinition> find(String context, SchemaReference reference);
  }

  /** Returns this schema of a context, with all that it refers to. */
  public SchemaSource resolve(String context, Resolver resolver) {
    SchemaSource source = new SchemaSource(type, text, new LinkedHashMap<>(), new HashMap<>());
    collect(context, resolver, source);
    source.direct().put("", referenceNames());
    return source;
  }

  /** Visits each name once, which also ends the cycles that an import can create. */
  private void collect(String context, Resolver resolver, SchemaSource into) {
    for (SchemaReference reference : references) {
      if (!into.direct().containsKey(reference.name())) {
        if (into.direct().size() == MAX_REFERENCES) {
          throw new InvalidSchema(
              "its direct and indirect references exceed the limit of 1,000 schemas");
        }
        Map.Entry<String, SchemaDefinition> target = resolver.find(context, reference);
        into.direct().put(reference.name(), target.getValue().referenceNames());
        target.getValue().collect(target.getKey(), resolver, into);
        into.references().put(reference.name(), target.getValue().text);
      }
    }
  }

  private List<String> referenceNames() {
    return references.stream().map(SchemaReference::name).toList();
  }
}
