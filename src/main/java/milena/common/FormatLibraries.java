package milena.common;

import java.util.Map;
import java.util.TreeMap;

/** The optional libraries that each schema format needs. */
public enum FormatLibraries {
  AVRO("org.apache.avro:avro", "/org/apache/avro/Schema.class"),
  JSON("com.networknt:json-schema-validator", "/com/networknt/schema/SchemaRegistry.class"),
  PROTOBUF(
      "com.google.protobuf:protobuf-java-util and com.squareup.wire:wire-schema-jvm",
      "/com/squareup/wire/schema/Location.class");

  /** The Maven artifacts that an embedding application must add. */
  public final String artifacts;

  private final String classFile;

  FormatLibraries(String artifacts, String classFile) {
    this.artifacts = artifacts;
    this.classFile = classFile;
  }

  /** Returns the artifacts that this process lacks, by format, without loading their classes. */
  public static Map<String, String> missing() {
    Map<String, String> missing = new TreeMap<>();
    for (FormatLibraries format : values()) {
      if (FormatLibraries.class.getResource(format.classFile) == null) {
        missing.put(format.name(), format.artifacts);
      }
    }
    return missing;
  }
}
