import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.avro.AvroSchema;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.CachedSchemaRegistryClient;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.rest.exceptions.RestClientException;

/**
 * Runs Confluent's Java client against the URL in its argument. Maven Central has this client only
 * inside a jar of Flink, whose other libraries conflict with the tests' class path.
 */
public class ConfluentClient {
  public static void main(String[] arguments) throws Exception {
    var writer = new CachedSchemaRegistryClient(arguments[0], 10);
    var reader = new CachedSchemaRegistryClient(arguments[0], 10);
    var schema = new AvroSchema("{\"type\": \"array\", \"items\": \"int\"}");
    var incompatible = new AvroSchema("\"string\"");
    String subject = "java/orders-value";

    int id = writer.register(subject, schema);
    assert reader.getSchemaById(id).equals(schema);
    assert reader.getId(subject, schema) == id;
    assert reader.getLatestSchemaMetadata(subject).getVersion() == 1;
    assert reader.getAllSubjects().contains(subject);
    assert reader.getAllVersionsById(id).size() == 1;
    assert !reader.testCompatibilityVerbose(subject, incompatible).isEmpty();
    try {
      writer.register(subject, incompatible);
      assert false;
    } catch (RestClientException e) {
      assert e.getErrorCode() == 409;
    }
    writer.updateCompatibility(subject, "NONE");
    assert reader.getCompatibility(subject).equals("NONE");
    assert reader.getMode().equals("READWRITE");
    writer.register(subject, incompatible);
    System.out.println(writer.deleteSubject(subject));
  }
}
