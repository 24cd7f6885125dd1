package milena.streams.parity;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.producer.Partitioner;
import org.apache.kafka.clients.producer.ProducerInterceptor;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.serialization.Serializer;

/** Counts the calls of one sink's plugins, and notices overlapping calls of a method. */
public final class SinkProbes {
  private static final Map<String, SinkProbes> BY_RUN = new ConcurrentHashMap<>();

  private final Map<String, AtomicInteger> calls = new ConcurrentHashMap<>();
  private final Set<String> running = ConcurrentHashMap.newKeySet();
  private final Set<String> overlapped = ConcurrentHashMap.newKeySet();

  private volatile Reference<Probe> plugin;

  private SinkProbes() {}

  /** The probes of the sink that has this value for {@link Plugins#RUN}. */
  public static SinkProbes of(Object run) {
    return BY_RUN.computeIfAbsent((String) run, name -> new SinkProbes());
  }

  public int calls(String method) {
    return calls.getOrDefault(method, new AtomicInteger()).get();
  }

  /** Whether nothing refers to the sink's last plugin any more, and so to the sink. */
  public boolean isCollected() {
    System.gc();
    return plugin.get() == null;
  }

  public Set<String> overlapped() {
    return overlapped;
  }

  private void call(String method) {
    if (!running.add(method)) {
      overlapped.add(method);
    }
    Thread.yield();
    running.remove(method);
    calls.computeIfAbsent(method, first -> new AtomicInteger()).incrementAndGet();
  }

  /** A plugin of all three kinds. Values are numbers of four digits, which share one array. */
  public static final class Probe
      implements Serializer<String>, Partitioner, ProducerInterceptor<String, String> {
    private final byte[] reused = new byte[4];
    private SinkProbes probes;

    @Override
    public void configure(Map<String, ?> properties) {
      probes = of(properties.get(Plugins.RUN));
      probes.plugin = new WeakReference<>(this);
    }

    @Override
    public void configure(Map<String, ?> properties, boolean isKey) {
      configure(properties);
    }

    @Override
    public byte[] serialize(String topic, String value) {
      System.arraycopy(value.getBytes(UTF_8), 0, reused, 0, reused.length);
      probes.call("serialize");
      return reused;
    }

    @Override
    public int partition(
        String topic,
        Object key,
        byte[] keyBytes,
        Object value,
        byte[] valueBytes,
        Cluster cluster) {
      probes.call("partition");
      return Integer.parseInt((String) value) % cluster.partitionCountForTopic(topic);
    }

    @Override
    public ProducerRecord<String, String> onSend(ProducerRecord<String, String> record) {
      probes.call("onSend");
      return record;
    }

    @Override
    public void onAcknowledgement(RecordMetadata metadata, Exception failure) {
      probes.call("onAcknowledgement");
    }

    @Override
    public void close() {}
  }
}
