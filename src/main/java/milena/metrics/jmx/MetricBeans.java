package milena.metrics.jmx;

import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.management.InstanceAlreadyExistsException;
import javax.management.InstanceNotFoundException;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import milena.metrics.Family;
import milena.metrics.Family.Bean;
import milena.metrics.Metrics;
import milena.metrics.RecentQuantiles;
import milena.metrics.Samples;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers the MBeans of a node's metrics. A read of one stale MBean refreshes them all. Call
 * {@link #refreshIfOld} periodically, too: it registers MBeans for new partitions and listeners,
 * and removes obsolete ones. Thread-safe.
 */
public final class MetricBeans implements AutoCloseable {
  /**
   * Values count as fresh for a second, or longer where there are many: reading them takes time.
   */
  private static final long FRESH_MS = 1_000;

  private static final int BEANS_PER_FRESH_MS = 10;

  private static final String PROCESSOR = "networkProcessor";
  private static final Logger LOG = LoggerFactory.getLogger(MetricBeans.class);

  /** Kafka quotes all other values in the names of its MBeans. */
  private static final Pattern NEEDS_NO_QUOTES = Pattern.compile("[\\w%. \t-]*");

  private final Metrics metrics;
  private final MBeanServer server;
  private final LongSupplier clockMs;
  private final int beansMax;
  private final boolean showsSums;
  private final Map<Key, MetricBean> beans = new HashMap<>();
  private long readMs;
  private long readings;
  private boolean isFull;
  private boolean isClosed;

  /** Identifies an MBean, since an ObjectName is slow to create. */
  private record Key(
      String group, String type, String name, List<String> tags, List<String> labels) {
    static Key of(Family family, String[] labels) {
      Bean bean = family.bean();
      List<String> tags = family.labels();
      return new Key(
          bean.group(),
          bean.type(),
          bean.isAttribute() ? null : bean.name(),
          labels.length == tags.size() ? tags : tags.subList(0, labels.length),
          List.of(labels));
    }
  }

  private MetricBeans(
      Metrics metrics, MBeanServer server, LongSupplier clockMs, int beansMax, boolean showsSums) {
    this.metrics = metrics;
    this.server = server;
    this.clockMs = clockMs;
    this.beansMax = beansMax;
    this.showsSums = showsSums;
  }

  /**
   * Registers the MBeans.
   *
   * @param beansMax with so many MBeans, further partitions get none, and a warning says so
   * @param showsSums whether the sums over a topic's partitions have MBeans, too; Kafka has none
   * @throws InstanceAlreadyExistsException when another node of this JVM has the same ones
   */
  public static MetricBeans register(
      Metrics metrics, MBeanServer server, LongSupplier clockMs, int beansMax, boolean showsSums)
      throws JMException {
    MetricBeans registered = new MetricBeans(metrics, server, clockMs, beansMax, showsSums);
    try {
      registered.refresh();
      return registered;
    } catch (JMException e) {
      registered.close();
      throw e;
    }
  }

  /** Reads all metrics again, unless their values are fresh. */
  public synchronized void refreshIfOld() throws JMException {
    long freshMs = Math.max(FRESH_MS, beans.size() / BEANS_PER_FRESH_MS);
    if (!isClosed && clockMs.getAsLong() - readMs >= freshMs) {
      refresh();
    }
  }

  private void refresh() throws JMException {
    readMs = clockMs.getAsLong();
    readings++;
    metrics.read(new Reading());
    removeUnread();
    for (Map.Entry<Key, MetricBean> each : beans.entrySet()) {
      MetricBean bean = each.getValue();
      if (bean.name == null) {
        bean.name = server.registerMBean(bean, name(each.getKey())).getObjectName();
      }
    }
    readMs = clockMs.getAsLong();
  }

  @Override
  public synchronized void close() throws JMException {
    isClosed = true;
    readings++;
    removeUnread();
  }

  private void removeUnread() throws JMException {
    for (Iterator<MetricBean> all = beans.values().iterator(); all.hasNext(); ) {
      MetricBean bean = all.next();
      if (bean.reading != readings) {
        all.remove();
        try {
          if (bean.name != null) {
            server.unregisterMBean(bean.name);
          }
        } catch (InstanceNotFoundException e) {
          // Somebody else has removed it.
        }
      }
    }
  }

  private static ObjectName name(Key key) throws JMException {
    StringBuilder name = new StringBuilder(key.group()).append(":type=").append(key.type());
    if (key.name() != null) {
      name.append(",name=").append(key.name());
    }
    for (int i = 0; i < key.labels().size(); i++) {
      if (!key.labels().get(i).isEmpty()) {
        name.append(',').append(key.tags().get(i)).append('=');
        String label = key.labels().get(i);
        name.append(NEEDS_NO_QUOTES.matcher(label).matches() ? label : ObjectName.quote(label));
      }
    }
    return new ObjectName(name.toString());
  }

  /** Passes current values to the MBeans. */
  private final class Reading implements Samples {
    @Override
    public boolean shows(Family family) {
      return family.bean() != null;
    }

    @Override
    public boolean wantsPartitionsOf(String topic) {
      return true;
    }

    @Override
    public boolean wantsSumsOf(String topic) {
      return showsSums;
    }

    @Override
    public void add(Family family, double value, String... labels) {
      if (!shows(family) || lacksRoom(family, labels)) {
        return;
      }
      if (family.isState()) {
        bean(family).show(family.bean().name(), labels[0]);
      } else if (family.bean().isAttribute()) {
        bean(family, labels).show(family, value, readMs);
        addToFirstProcessor(family, value, labels);
      } else {
        bean(family, labels).show(family.kind(), value, readMs);
      }
    }

    @Override
    public void add(Family family, RecentQuantiles values, String... labels) {
      if (shows(family)) {
        bean(family, labels).show(values.read(readMs));
      }
    }

    /**
     * Kafka counts connections and authentications by network processor, and exporters' rules need
     * that in the name. So a listener's sums also appear as those of its first processor.
     */
    private void addToFirstProcessor(Family family, double value, String[] labels) {
      if (family.bean().type().equals("socket-server-metrics")
          && !family.labels().contains(PROCESSOR)) {
        Key key = Key.of(family, labels);
        bean(new Key(
                key.group(),
                key.type(),
                null,
                plus(key.tags(), PROCESSOR),
                plus(key.labels(), "0")))
            .show(family, value, readMs);
      }
    }

    private static List<String> plus(List<String> list, String last) {
      return Stream.concat(list.stream(), Stream.of(last)).toList();
    }

    private boolean lacksRoom(Family family, String[] labels) {
      if (beans.size() < beansMax
          || !family.labels().subList(0, labels.length).contains("partition")
          || beans.containsKey(Key.of(family, labels))) {
        return false;
      }
      if (!isFull) {
        isFull = true;
        LOG.warn(
            "JMX leaves out some partitions: the heap has room for {} MBeans. Raise the heap, or"
                + " read /metrics?partitions=true at milena.http.listener.",
            beansMax);
      }
      return true;
    }

    private MetricBean bean(Family family, String... labels) {
      return bean(Key.of(family, labels));
    }

    private MetricBean bean(Key key) {
      MetricBean bean = beans.computeIfAbsent(key, any -> new MetricBean(MetricBeans.this));
      bean.reading = readings;
      return bean;
    }
  }
}
