package milena.schemas.core;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * A client's request to change the registry. It travels between nodes, so keep its names.
 *
 * @param subject null for the global config or mode
 * @param version the version to delete
 * @param flag the request's one option: {@code normalize}, {@code permanent} or {@code force}
 * @param body the request's JSON; empty for a deletion
 */
public record SchemaChange(Kind kind, String subject, int version, boolean flag, byte[] body) {

  public enum Kind {
    REGISTER,
    DELETE_SUBJECT,
    DELETE_VERSION,
    SET_CONFIG,
    DELETE_CONFIG,
    SET_MODE,
    DELETE_MODE
  }

  public static SchemaChange register(String subject, JsonNode body, boolean normalize) {
    return new SchemaChange(Kind.REGISTER, subject, 0, normalize, RegistryJson.write(body));
  }

  public static SchemaChange deleteSubject(String subject, boolean permanent) {
    return new SchemaChange(Kind.DELETE_SUBJECT, subject, 0, permanent, new byte[0]);
  }

  public static SchemaChange deleteVersion(String subject, int version, boolean permanent) {
    return new SchemaChange(Kind.DELETE_VERSION, subject, version, permanent, new byte[0]);
  }

  public static SchemaChange setConfig(String subject, JsonNode body) {
    return new SchemaChange(Kind.SET_CONFIG, subject, 0, false, RegistryJson.write(body));
  }

  public static SchemaChange deleteConfig(String subject) {
    return new SchemaChange(Kind.DELETE_CONFIG, subject, 0, false, new byte[0]);
  }

  public static SchemaChange setMode(String subject, JsonNode body, boolean force) {
    return new SchemaChange(Kind.SET_MODE, subject, 0, force, RegistryJson.write(body));
  }

  public static SchemaChange deleteMode(String subject) {
    return new SchemaChange(Kind.DELETE_MODE, subject, 0, false, new byte[0]);
  }
}
