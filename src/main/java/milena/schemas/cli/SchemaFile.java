package milena.schemas.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import milena.cli.client.CommandFailure;
import milena.cli.client.Json;
import milena.cli.client.UsageError;
import milena.common.TextInput;
import milena.schemas.core.RegistryError;
import milena.schemas.core.format.ExactJson;
import milena.schemas.core.format.InvalidSchema;
import milena.schemas.core.format.SchemaType;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Holds the arguments that describe a new version of a subject, as a picocli mixin. */
final class SchemaFile {
  private static final Pattern REFERENCE = Pattern.compile("(.+?)=(.+):(\\d{1,9})");
  private static final int FILE_BYTES_MAX = 16 << 20;

  @Parameters(
      index = "0",
      paramLabel = "SUBJECT",
      description = "The subject, such as orders-value.")
  String subject;

  @Parameters(index = "1", paramLabel = "FILE", description = "The schema; - for standard input.")
  private Path file;

  @Option(
      names = "--type",
      paramLabel = "TYPE",
      description =
          "avro, protobuf or json (default: protobuf for .proto files, json for .json, otherwise avro).")
  private String type;

  @Option(
      names = "--reference",
      paramLabel = "NAME=SUBJECT:VERSION",
      description = "A type, import or $ref that another subject defines. Repeatable.")
  private List<String> references = List.of();

  @Option(names = "--normalize", description = "Ignore orderings that have no meaning.")
  boolean normalize;

  /** Returns the body of a registration or a compatibility test. */
  JsonNode toRequest() {
    ObjectNode request = Json.object().put("schemaType", type().name());
    for (String reference : references) {
      Matcher parts = REFERENCE.matcher(reference);
      if (!parts.matches()) {
        throw new UsageError("--reference '" + reference + "' must be NAME=SUBJECT:VERSION.");
      }
      request
          .withArrayProperty("references")
          .addObject()
          .put("name", parts.group(1))
          .put("subject", parts.group(2))
          .put("version", Integer.parseInt(parts.group(3)));
    }
    String text = text();
    if (isRequestBody(text)) {
      throw new CommandFailure(
          "The file "
              + file
              + " holds a request or response of the registry's API. Give only its \"schema\".");
    }
    return request.put("schema", text);
  }

  /** As a JSON Schema, it would allow everything. */
  private static boolean isRequestBody(String text) {
    try {
      JsonNode json = ExactJson.read(text, InvalidSchema::new);
      return json.path("schema").isTextual()
          && Stream.of("type", "$schema", "properties").noneMatch(json::has);
    } catch (InvalidSchema notJson) {
      return false;
    }
  }

  /** Sends the request, and explains a parser's error if the type was only assumed. */
  JsonNode post(RegistryClient registry, String path, JsonNode request) {
    try {
      return registry.post(path, request);
    } catch (RegistryClient.ErrorResponse e) {
      if (e.code != RegistryError.INVALID_SCHEMA || type != null) {
        throw e;
      }
      throw new CommandFailure(
          "%s. The file was read as %s; choose another format with --type."
              .formatted(e.getMessage(), type().name().toLowerCase(Locale.ROOT)));
    }
  }

  private SchemaType type() {
    if (type == null) {
      return switch (file.toString().replaceFirst(".*\\.", "").toLowerCase(Locale.ROOT)) {
        case "proto" -> SchemaType.PROTOBUF;
        case "json" -> SchemaType.JSON;
        default -> SchemaType.AVRO;
      };
    }
    return Arrays.stream(SchemaType.values())
        .filter(each -> each.name().equalsIgnoreCase(type))
        .findFirst()
        .orElseThrow(() -> new UsageError("--type must be avro, protobuf or json."));
  }

  private String text() {
    try (InputStream in = file.toString().equals("-") ? System.in : Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(FILE_BYTES_MAX + 1);
      if (bytes.length > FILE_BYTES_MAX) {
        throw new CommandFailure("The file " + file + " is too large for a schema.");
      }
      return TextInput.of(bytes, StandardCharsets.UTF_8).text().stripTrailing();
    } catch (IOException e) {
      throw new CommandFailure("The file " + file + " can't be read", e);
    }
  }
}
