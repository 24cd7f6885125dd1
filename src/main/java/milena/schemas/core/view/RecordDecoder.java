package milena.schemas.core.view;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import milena.schemas.core.format.Framing;
import milena.schemas.core.format.InvalidPayload;
import milena.schemas.core.format.InvalidSchema;
import milena.schemas.core.format.ParsedSchema;
import org.apache.kafka.common.header.Header;

/** Decodes keys and values into JSON with the schemas that they name. Not thread-safe. */
public final class RecordDecoder {
  private static final int SCHEMAS_MAX = 1000;

  private final Function<Framing, Optional<ParsedSchema>> lookup;

  /** Includes unknown schemas, because any binary data can look like a schema id. */
  private final Map<Object, Optional<ParsedSchema>> byIdOrGuid = new HashMap<>();

  /**
   * @param lookup returns the schema, or none if it is unknown; the decoder caches both results
   */
  public RecordDecoder(Function<Framing, Optional<ParsedSchema>> lookup) {
    this.lookup = lookup;
  }

  /** Returns one line of JSON, or none if the data are null, name no schema or don't match it. */
  public Optional<String> toJson(ByteBuffer data, Header[] headers, boolean isKey) {
    try {
      return Framing.read(data, headers, isKey)
          .flatMap(framing -> schemaOf(framing).map(schema -> schema.toJson(framing.payload())));
    } catch (InvalidPayload e) {
      return Optional.empty();
    }
  }

  private Optional<ParsedSchema> schemaOf(Framing framing) {
    if (byIdOrGuid.size() > SCHEMAS_MAX) {
      byIdOrGuid.clear();
    }
    Object key = framing.guid() == null ? framing.id() : framing.guid();
    return byIdOrGuid.computeIfAbsent(key, any -> lookUp(framing));
  }

  private Optional<ParsedSchema> lookUp(Framing framing) {
    try {
      return lookup.apply(framing);
    } catch (InvalidSchema e) {
      return Optional.empty();
    }
  }
}
