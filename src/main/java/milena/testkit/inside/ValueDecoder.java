package milena.testkit.inside;

import java.util.Optional;
import java.util.concurrent.CompletionException;
import milena.node.actors.BrokerParts;
import milena.schemas.core.SchemaImage;
import milena.schemas.core.format.Framing;
import milena.schemas.core.format.ParsedSchema;
import milena.schemas.core.view.RecordDecoder;
import milena.schemas.node.NodeSchemas;
import milena.schemas.runtime.SchemaRegistry;
import milena.testkit.inside.Wait.NotYet;
import org.apache.kafka.common.record.internal.Record;

/** Decodes values with their schemas, for one read of a topic. */
final class ValueDecoder {
  private final SchemaRegistry registry;
  private final String topic;
  private final RecordDecoder decoder = new RecordDecoder(this::schemaOf);
  private boolean isFresh;

  ValueDecoder(BrokerParts broker, String topic) {
    this.topic = topic;
    this.registry = broker.feature(NodeSchemas.class).get();
  }

  /** Returns null if the value can't be decoded. */
  String toJson(Record record) {
    return decoder.toJson(topic, record.value(), record.headers(), false).orElse(null);
  }

  private Optional<ParsedSchema> schemaOf(Framing framing, String subject) {
    if (!isFresh && registry.image().namedBy(framing, subject).isEmpty()) {
      try {
        registry.freshImage().join();
        isFresh = true;
      } catch (CompletionException e) {
        throw new NotYet("their schemas can't be read: " + e.getCause().getMessage());
      }
    }
    SchemaImage image = registry.image();
    return image.namedBy(framing, subject).stream()
        .findFirst()
        .map(version -> registry.parse(image, version));
  }
}
