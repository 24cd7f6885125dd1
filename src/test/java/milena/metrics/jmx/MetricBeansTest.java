package milena.metrics.jmx;

import static org.junit.Assert.assertEquals;

import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import javax.management.InstanceAlreadyExistsException;
import javax.management.MBeanServer;
import javax.management.MBeanServerFactory;
import javax.management.ObjectName;
import milena.metrics.Distribution;
import milena.metrics.Family;
import milena.metrics.Family.Kind;
import milena.metrics.Metrics;
import milena.metrics.RecentQuantiles;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class MetricBeansTest extends JUnitSuite {
  private static final String MESSAGES =
      "kafka.server:type=BrokerTopicMetrics,name=MessagesInPerSec";

  private static final int BEANS_MAX = 10;

  private final MBeanServer server = MBeanServerFactory.newMBeanServer();
  private final AtomicLong nowMs = new AtomicLong(1);
  private final Metrics metrics = new Metrics();

  private Object read(String bean, String attribute) throws Exception {
    return server.getAttribute(new ObjectName(bean), attribute);
  }

  private Set<String> names() {
    Set<String> names = new TreeSet<>();
    for (String group : new String[] {"kafka.server", "kafka.network"}) {
      for (var name : server.queryNames(null, null)) {
        if (name.getDomain().equals(group)) {
          names.add(name.toString());
        }
      }
    }
    return names;
  }

  @Test
  public void eachKindHasTheAttributesOfKafkas() throws Exception {
    Distribution sizes = new Distribution();
    RecentQuantiles recent = new RecentQuantiles(1, sizes);
    Family messages =
        Family.counter("kafka.server", "BrokerTopicMetrics", "MessagesInPerSec", "", "topic");
    Family bytes = Family.summary("kafka.network", "RequestMetrics", "RequestBytes", "", "request");
    AtomicLong count = new AtomicLong();
    metrics.add(samples -> samples.add(messages, count.get()));
    metrics.add(samples -> samples.add(messages, count.get(), "a"));
    metrics.add(samples -> samples.add(bytes, recent, "Produce"));
    metrics.gauge(Family.gauge("kafka.server", "ReplicaManager", "LeaderCount", ""), () -> 3);
    metrics.gauge(
        Family.share("kafka.server", "KafkaRequestHandlerPool", "AvgIdlePercent", ""), () -> 0.5);
    metrics.gauge(Family.own(Kind.GAUGE, "not_kafkas", ""), () -> 1);
    metrics.add(
        samples ->
            samples.add(
                Family.state("state", "kafka.server", "raft-metrics", "current-state", ""),
                1,
                "leader"));
    MetricBeans beans = MetricBeans.register(metrics, server, nowMs::get, BEANS_MAX, true);
    for (int i = 1; i <= 10; i++) {
      sizes.record(i);
    }
    count.set(60);
    nowMs.addAndGet(60_000);
    assertEquals(
        Set.of(
            MESSAGES,
            MESSAGES + ",topic=a",
            "kafka.network:type=RequestMetrics,name=RequestBytes,request=Produce",
            "kafka.server:type=ReplicaManager,name=LeaderCount",
            "kafka.server:type=KafkaRequestHandlerPool,name=AvgIdlePercent",
            "kafka.server:type=raft-metrics"),
        names());
    assertEquals(60L, read(MESSAGES + ",topic=a", "Count"));
    assertEquals(1.0, read(MESSAGES, "MeanRate"));
    assertEquals(0.632, (double) read(MESSAGES, "OneMinuteRate"), 0.001);
    assertEquals(3L, read("kafka.server:type=ReplicaManager,name=LeaderCount", "Value"));
    String idle = "kafka.server:type=KafkaRequestHandlerPool,name=AvgIdlePercent";
    assertEquals(0.5, read(idle, "OneMinuteRate"));
    assertEquals("leader", read("kafka.server:type=raft-metrics", "current-state"));
    String sizeBean = "kafka.network:type=RequestMetrics,name=RequestBytes,request=Produce";
    assertEquals(10L, read(sizeBean, "Count"));
    assertEquals(5.0, read(sizeBean, "50thPercentile"));
    assertEquals(10.0, read(sizeBean, "Max"));
    beans.close();
    assertEquals(Set.of(), names());
  }

  @Test
  public void mBeansComeAndGoWithWhatTheyShow() throws Exception {
    Family size = Family.gauge("kafka.server", "Log", "Size", "", "topic");
    Set<String> topics = new TreeSet<>(Set.of("old"));
    metrics.add(samples -> topics.forEach(topic -> samples.add(size, 1, topic)));
    MetricBeans beans = MetricBeans.register(metrics, server, nowMs::get, BEANS_MAX, true);
    assertEquals(Set.of("kafka.server:type=Log,name=Size,topic=old"), names());
    topics.clear();
    topics.add("new");
    nowMs.addAndGet(1_000);
    beans.refreshIfOld();
    assertEquals(Set.of("kafka.server:type=Log,name=Size,topic=new"), names());
  }

  @Test
  public void partitionsHaveMBeansWhileThereIsRoom() throws Exception {
    Family size = Family.gauge("kafka.server", "Log", "Size", "", "topic", "partition");
    metrics.add(
        samples -> {
          for (int i = 0; i < 2 * BEANS_MAX && samples.wantsPartitionsOf("t"); i++) {
            samples.add(size, nowMs.get(), "t", Integer.toString(i));
          }
          if (samples.wantsSumsOf("t")) {
            samples.add(size, 7, "t");
          }
        });
    metrics.gauge(Family.gauge("kafka.server", "ReplicaManager", "LeaderCount", ""), () -> 3);
    MetricBeans.register(metrics, server, nowMs::get, BEANS_MAX, true);
    nowMs.set(5_000);
    assertEquals(5_000L, read("kafka.server:type=Log,name=Size,topic=t,partition=0", "Value"));
    assertEquals(3L, read("kafka.server:type=ReplicaManager,name=LeaderCount", "Value"));
    assertEquals(7L, read("kafka.server:type=Log,name=Size,topic=t", "Value"));
    assertEquals(BEANS_MAX + 2, names().size());
  }

  @Test
  public void theSecondNodeOfAProcessLeavesTheFirstAlone() throws Exception {
    metrics.gauge(Family.gauge("kafka.server", "KafkaServer", "BrokerState", ""), () -> 3);
    MetricBeans.register(metrics, server, nowMs::get, BEANS_MAX, true);
    Metrics others = new Metrics();
    others.gauge(Family.gauge("kafka.server", "A", "B", ""), () -> 3);
    others.gauge(Family.gauge("kafka.server", "KafkaServer", "BrokerState", ""), () -> 1);
    Assert.assertThrows(
        InstanceAlreadyExistsException.class,
        () -> MetricBeans.register(others, server, nowMs::get, BEANS_MAX, true));
    assertEquals(Set.of("kafka.server:type=KafkaServer,name=BrokerState"), names());
    assertEquals(3L, read("kafka.server:type=KafkaServer,name=BrokerState", "Value"));
  }
}
