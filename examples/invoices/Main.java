import milena.testkit.DisposableBroker;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import java.util.TreeMap;
import org.apache.kafka.clients.producer.KafkaProducer;
import java.io.InputStream;
import java.time.Duration;
import org.apache.kafka.common.serialization.StringDeserializer;
import java.io.IOException;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.generic.GenericRecordBuilder;
import org.apache.kafka.common.errors.SerializationException;
/** Three releases of a shop write invoices in Avro, and an accounting service adds them up. */
public final class Main {
  private static final String TOPIC = "invoices";

  private final Map<String, Object> clientProperties;
  private final AvroSerde avro;

  private Main(DisposableBroker broker) {
    clientProperties = broker.clientProperties();
    avro = new AvroSerde(broker.schemaRegistryUrl());
  }

  public static void main(String[] arguments) throws Exception {
    try (DisposableBroker broker = DisposableBroker.with().schemas().topic(TOPIC, 1).start()) {
      Main shop = new Main(broker);
      shop.send(1, Map.of("customer", "Ann", "cents", 1250L));
      shop.send(2, Map.of("customer", "Bob", "cents", 400L, "currency", "USD"));
      shop.send(2, Map.of("customer", "Eve", "cents", 750L, "currency", "EUR"));
      try {
        shop.send(3, Map.of("customer", "Joe", "cents", "ten", "currency", "EUR"));
      } catch (SerializationException e) {
        System.out.println("Release 3 is rejected: " + e.getMessage());
      }
      System.out.println("Cents by currency: " + shop.addUp());
    }
  }

  private void send(int release, Map<String, Object> fields) throws Exception {
    Schema schema = schema(release);
    GenericRecordBuilder invoice = new GenericRecordBuilder(schema);
    fields.forEach(invoice::set);
    try (var producer = new KafkaProducer<>(clientProperties, new StringSerializer(), avro.serializer(TOPIC + "-value", schema))) {
      producer.send(new ProducerRecord<>(TOPIC, invoice.build())).get();
    }
    System.out.println("Release " + release + " wrote " + invoice.build());
  }

  /** Reads with schema 2, so the invoices of release 1 get the default currency. */
  private Map<String, Long> addUp() throws IOException {
    Map<String, Long> totals = new TreeMap<>();
    TopicPartition partition = new TopicPartition(TOPIC, 0);
    try (var consumer = new KafkaConsumer<>(clientProperties, new StringDeserializer(), avro.deserializer(schema(2)))) {
      consumer.assign(List.of(partition));
      consumer.seekToBeginning(List.of(partition));
      long end = consumer.endOffsets(List.of(partition)).get(partition);
      while (consumer.position(partition) < end) {
        for (var record : consumer.poll(Duration.ofSeconds(1))) {
          GenericRecord invoice = record.value();
          System.out.println("Accounting read " + invoice);
          totals.merge(invoice.get("currency").toString(), (Long) invoice.get("cents"), Long::sum);
        }
      }
    }
    return totals;
  }

  private static Schema schema(int release) throws IOException {
    try (InputStream in = Main.class.getResourceAsStream("invoice-" + release + ".avsc")) {
      return new Schema.Parser().parse(in);
    }
  }
}
