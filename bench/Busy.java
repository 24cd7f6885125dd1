import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Twenty stock clients of the topic {@code busy}: ten write 500 records of 1 KiB a second each, and
 * ten read them in five groups. {@code Busy SERVERS} prints a line when all have been at work for
 * five seconds, and ends when it reads one.
 */
public final class Busy {
  private static final String TOPIC = "busy";
  private static final int PAIRS = 10;
  private static final int RATE = 500;

  private Busy() {}

  public static void main(String[] args) throws Exception {
    Writable.await(args[0], TOPIC);
    var working = Stream.generate(CompletableFuture<Void>::new).limit(2 * PAIRS).toList();
    String run = Long.toString(System.nanoTime(), 36);
    for (int i = 0; i < PAIRS; i++) {
      int pair = i;
      new Thread(() -> write(args[0], working.get(pair))).start();
      new Thread(() -> read(args[0], run + pair / 2, working.get(PAIRS + pair))).start();
    }
    working.forEach(CompletableFuture::join);
    Thread.sleep(5000);
    System.out.println("busy");
    System.in.read();
    System.exit(0);
  }

  private static void write(String servers, CompletableFuture<Void> working) {
    Map<String, Object> config = Map.of("bootstrap.servers", servers, "buffer.memory", 16 << 20);
    var producer =
        new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
    Pace pace = new Pace(RATE);
    for (long i = 0; ; i++) {
      pace.await(i);
      producer.send(
          new ProducerRecord<>(TOPIC, new byte[1024]), (sent, failure) -> working.complete(null));
    }
  }

  private static void read(String servers, String group, CompletableFuture<Void> working) {
    Map<String, Object> config = Map.of("bootstrap.servers", servers, "group.id", group);
    var consumer =
        new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    consumer.subscribe(List.of(TOPIC));
    while (true) {
      if (!consumer.poll(Duration.ofSeconds(1)).isEmpty()) {
        working.complete(null);
      }
    }
  }
}
