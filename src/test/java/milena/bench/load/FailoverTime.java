package milena.bench.load;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Kills the leader of a partition with three replicas, while a stock producer writes 200 records a
 * second to it. Prints JSON fields: the longest gap between two acknowledgements, the number of
 * lost records, and last the killed broker's id.
 *
 * <pre>FailoverTime SERVERS PIDS kill-leader|kill-controller</pre>
 *
 * The leader is also the controller only with {@code kill-controller}.
 */
public final class FailoverTime {
  private static final int RATE = 200;
  private static final int BEFORE = 3 * RATE;
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
  private static final long WATCH_AT_LEAST = 6 * SECOND;
  private static final long WATCH_AT_MOST = 110 * SECOND;
  private static final long FLOWING = 3 * SECOND;

  private final Map<Integer, String> servers;
  private final Map<Integer, String> pids;
  private final String topic = "failover-" + System.currentTimeMillis();
  private final ConcurrentLinkedQueue<Long> acks = new ConcurrentLinkedQueue<>();

  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();

  private final AtomicInteger rejected = new AtomicInteger();
  private final AtomicLong lastAck = new AtomicLong();

  /** The first acknowledgement after the last pause of more than a second. */
  private final AtomicLong flowingSince = new AtomicLong();

  private FailoverTime(String servers, String pids) {
    this.servers = byId(servers);
    this.pids = byId(pids);
  }

  public static void main(String[] args) throws Exception {
    System.out.println(new FailoverTime(args[0], args[1]).measure(args[2]));
    System.exit(0);
  }

  private static Map<Integer, String> byId(String list) {
    Map<Integer, String> found = new TreeMap<>();
    for (String each : list.split("[, ]")) {
      found.put(found.size() + 1, each);
    }
    return found;
  }

  private static Map<String, Object> config(String servers) {
    Map<String, Object> config = new HashMap<>();
    config.put("bootstrap.servers", servers);
    return config;
  }

  private String allServers() {
    return String.join(",", servers.values());
  }

  private String measure(String fault) throws Exception {
    try (Admin admin = Admin.create(config(allServers()));
        KafkaProducer<String, String> producer =
            new KafkaProducer<>(
                config(allServers()), new StringSerializer(), new StringSerializer())) {
      ClusterWait.brokers(admin, servers.size());
      int controller = controller(admin);
      List<Integer> replicas = new ArrayList<>(servers.keySet());
      // The first replica leads. The controller comes last, unless it is to be struck.
      Collections.rotate(replicas, (fault.endsWith("controller") ? 1 : 0) - controller);
      admin.createTopics(List.of(new NewTopic(topic, Map.of(0, replicas)))).all().get();
      ClusterWait.inSync(admin, topic, servers.size());
      long began = System.nanoTime();
      int sent = send(producer, 0, BEFORE, began);
      if (describe(admin).leader().id() != replicas.get(0) || controller(admin) != controller) {
        throw new IllegalStateException("The leader or the controller changed before the fault");
      }
      int victim = replicas.get(0);
      long struck = System.nanoTime();
      ProcessHandle.of(Long.parseLong(pids.get(victim))).orElseThrow().destroyForcibly();
      while (!isOver(struck)) {
        sent = send(producer, sent, sent + 1, began);
      }
      final long watchedUntil = System.nanoTime();
      producer.flush();
      return "\"gap_ms\":%.1f,\"refused\":%d,\"lost\":%d,\"victim\":%d"
          .formatted(longestGap(struck - SECOND, watchedUntil), rejected.get(), lost(), victim);
    }
  }

  private static int controller(Admin admin) throws Exception {
    return admin.describeMetadataQuorum().quorumInfo().get().leaderId();
  }

  private TopicPartitionInfo describe(Admin admin) throws Exception {
    return admin
        .describeTopics(List.of(topic))
        .allTopicNames()
        .get()
        .get(topic)
        .partitions()
        .get(0);
  }

  /** Sends numbered records, each when it is due. */
  private int send(KafkaProducer<String, String> producer, int from, int until, long began) {
    for (int i = from; i < until; i++) {
      long due = began + i * (SECOND / RATE);
      for (long wait; (wait = due - System.nanoTime()) > 0; ) {
        LockSupport.parkNanos(wait);
      }
      String value = Integer.toString(i);
      producer.send(
          new ProducerRecord<>(topic, 0, null, value),
          (sent, problem) -> {
            if (problem == null) {
              acked(value);
            } else {
              rejected.incrementAndGet();
            }
          });
    }
    return until;
  }

  private void acked(String value) {
    long now = System.nanoTime();
    acknowledged.add(value);
    acks.add(now);
    if (now - lastAck.getAndSet(now) > SECOND) {
      flowingSince.set(now);
    }
  }

  private boolean isOver(long struck) {
    long now = System.nanoTime();
    boolean flows = now - lastAck.get() < SECOND && now - flowingSince.get() > FLOWING;
    return now - struck > WATCH_AT_MOST || now - struck > WATCH_AT_LEAST && flows;
  }

  private double longestGap(long from, long until) {
    long previous = from;
    long longest = 0;
    for (long ack : acks) {
      if (ack >= from && ack <= until) {
        longest = Math.max(longest, ack - previous);
        previous = ack;
      }
    }
    return Math.max(longest, until - previous) / 1e6;
  }

  /** How many of the acknowledged records are not there. */
  private int lost() {
    Set<String> missing = new HashSet<>(acknowledged);
    TopicPartition partition = new TopicPartition(topic, 0);
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(
            config(allServers()), new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(partition));
      consumer.seekToBeginning(List.of(partition));
      long end = consumer.endOffsets(List.of(partition)).get(partition);
      long deadline = System.nanoTime() + 60 * SECOND;
      while (consumer.position(partition) < end && System.nanoTime() < deadline) {
        List<String> read = new ArrayList<>();
        consumer.poll(Duration.ofMillis(200)).forEach(each -> read.add(each.value()));
        missing.removeAll(read);
      }
    }
    return missing.size();
  }
}
