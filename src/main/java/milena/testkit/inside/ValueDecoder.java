package milena.testkit.inside;

import java.util.Optional;
import java.util.concurrent.CompletionException;
import milena.broker.schema.SchemaRegistry;
import milena.schemas.core.SchemaImage;
import milena.schemas.core.format.Framing;
import milena.schemas.core.format.ParsedSchema;
import milena.schemas.core.view.RecordDecoder;
import milena.testkit.inside.Wait.NotYet;
import org.apache.kafka.common.record.internal.Record;

/** Decodes values with their schemas, for one read of a topic. */
final class ValueDecoder {
  private final SchemaRegistry registry;
  private final RecordDecoder decoder = new RecordDecoder(this::schemaOf);
  private boolean isFresh;

  ValueDecoder(SchemaRegistry registry) {
    this.registry = registry;
  }

  /** Returns null if the value can't be decoded. */
  String toJson(Record record) {
    return decoder.toJson(record.value(), record.headers(), false).orElse(null);
  }

  private Optional<ParsedSchema> schemaOf(Framing framing) {
    if (!isFresh && registry.image().namedBy(framing).isEmpty()) {
      try {
        registry.freshImage().join();
        isFresh = true;
      } catch (CompletionException e) {
        throw new NotYet("their schemas can't be read: " + e.getCause().getMessage());
      }
    }
    SchemaImage image = registry.image();
    return image.namedBy(framing).stream()
        .findFirst()
        .map(version -> registry.parse(image, version));
  }
}
