package milena.bench.load;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Twenty stock clients of the topic {@code busy}: ten write 500 records of 1 KiB a second each, and
 * ten read them in five groups. {@code RestartUnderLoad SERVERS SECONDS} answers each line of its
 * input, and ends with it. It answers {@code work} when all clients have been at work for these
 * seconds, and a time as {@link TimeToWritable} does.
 */
public final class RestartUnderLoad {
  private static final String TOPIC = "busy";
  private static final int PAIRS = 10;
  private static final int RATE = 500;

  /** The threads of the clients that have written or read since the last {@code work}. */
  private static final Set<Thread> WORKING = ConcurrentHashMap.newKeySet();

  private RestartUnderLoad() {}

  public static void main(String[] args) throws Exception {
    TimeToWritable.await(args[0], TOPIC);
    String run = Long.toString(System.nanoTime(), 36);
    for (int i = 0; i < PAIRS; i++) {
      String group = run + i / 2;
      new Thread(() -> write(args[0])).start();
      new Thread(() -> read(args[0], group)).start();
    }
    Scanner input = new Scanner(System.in);
    while (input.hasNextLine()) {
      String line = input.nextLine();
      if (line.equals("work")) {
        WORKING.clear();
        while (WORKING.size() < 2 * PAIRS) {
          Thread.sleep(50);
        }
        Thread.sleep(1000 * Long.parseLong(args[1]));
        System.out.println("busy");
      } else {
        TimeToWritable.main(new String[] {args[0], TOPIC, line});
      }
    }
    System.exit(0);
  }

  private static void write(String servers) {
    Thread self = Thread.currentThread();
    Map<String, Object> config = Map.of("bootstrap.servers", servers, "buffer.memory", 16 << 20);
    var producer =
        new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
    FixedRate pace = new FixedRate(RATE);
    for (long i = 0; ; i++) {
      pace.await(i);
      producer.send(
          new ProducerRecord<>(TOPIC, new byte[1024]), (sent, failure) -> WORKING.add(self));
    }
  }

  private static void read(String servers, String group) {
    Map<String, Object> config = Map.of("bootstrap.servers", servers, "group.id", group);
    var consumer =
        new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    consumer.subscribe(List.of(TOPIC));
    while (true) {
      if (!consumer.poll(Duration.ofSeconds(1)).isEmpty()) {
        WORKING.add(Thread.currentThread());
      }
    }
  }
}
