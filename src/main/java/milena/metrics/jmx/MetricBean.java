package milena.metrics.jmx;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import javax.management.Attribute;
import javax.management.AttributeList;
import javax.management.AttributeNotFoundException;
import javax.management.DynamicMBean;
import javax.management.JMException;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanInfo;
import javax.management.ObjectName;
import milena.metrics.Family;
import milena.metrics.Family.Kind;
import milena.metrics.RecentQuantiles;
import milena.metrics.RecentRate;

/** Implements one MBean, with the same attributes as its counterpart in Kafka. */
final class MetricBean implements DynamicMBean {
  private static final Map<String, Double> QUANTILES =
      Map.of(
          "50thPercentile", 0.5,
          "75thPercentile", 0.75,
          "95thPercentile", 0.95,
          "98thPercentile", 0.98,
          "99thPercentile", 0.99,
          "999thPercentile", 0.999);

  private final MetricBeans all;

  /** Most MBeans are gauges of partitions, so a single attribute must take little memory. */
  private volatile Map<String, Object> attributes = Map.of();

  /** Null unless this is a counter. */
  private GrowthRates rates;

  /** By the names of the attributes that count; null while there is none. */
  private Map<String, RecentRate> attributeRates;

  /** Null until it is registered. Guarded by {@link #all}, like the next. */
  ObjectName name;

  /** The number of the last reading that had a value for it. */
  long reading;

  MetricBean(MetricBeans all) {
    this.all = all;
  }

  void show(String attribute, Object value) {
    Map<String, Object> known = attributes;
    if (known instanceof ConcurrentSkipListMap) {
      known.put(attribute, value);
    } else if (known.isEmpty() || known.containsKey(attribute)) {
      attributes = Map.of(attribute, value);
    } else {
      Map<String, Object> several = new ConcurrentSkipListMap<>(known);
      several.put(attribute, value);
      attributes = several;
    }
  }

  /**
   * Shows one of several attributes. As in Kafka, {@code x-total} or {@code x-count} has an {@code
   * x-rate}.
   */
  void show(Family family, double value, long nowMs) {
    String attribute = family.bean().name();
    show(attribute, value);
    if (family.kind() == Kind.COUNTER) {
      attributeRates = attributeRates == null ? new HashMap<>() : attributeRates;
      RecentRate rate =
          attributeRates.computeIfAbsent(attribute, any -> new RecentRate(value, nowMs));
      show(attribute.replaceFirst("(-total|-count)?$", "-rate"), rate.perSecond(value, nowMs));
    }
  }

  void show(Kind kind, double value, long nowMs) {
    switch (kind) {
      case COUNTER -> {
        show("Count", (long) value);
        rates = rates == null ? new GrowthRates() : rates;
        rates.grown(value, nowMs);
        rates.show(this);
      }
      case SHARE -> GrowthRates.showAll(this, value);
      default -> show("Value", value == (long) value ? (Object) (long) value : (Object) value);
    }
  }

  void show(RecentQuantiles.Values values) {
    show("Count", values.count());
    show("Mean", values.mean());
    show("StdDev", values.standardDeviation());
    show("Min", values.quantile(0));
    show("Max", values.quantile(1));
    QUANTILES.forEach((name, share) -> show(name, values.quantile(share)));
  }

  private void refreshIfOld() {
    try {
      all.refreshIfOld();
    } catch (JMException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public Object getAttribute(String attribute) throws AttributeNotFoundException {
    refreshIfOld();
    Object value = attributes.get(attribute);
    if (value == null) {
      throw new AttributeNotFoundException("There is no attribute " + attribute);
    }
    return value;
  }

  @Override
  public AttributeList getAttributes(String[] names) {
    refreshIfOld();
    AttributeList list = new AttributeList();
    for (String name : names) {
      Object value = attributes.get(name);
      if (value != null) {
        list.add(new Attribute(name, value));
      }
    }
    return list;
  }

  @Override
  public MBeanInfo getMBeanInfo() {
    MBeanAttributeInfo[] infos =
        attributes.entrySet().stream()
            .map(
                each ->
                    new MBeanAttributeInfo(
                        each.getKey(),
                        each.getValue().getClass().getName(),
                        each.getKey(),
                        true,
                        false,
                        false))
            .toArray(MBeanAttributeInfo[]::new);
    return new MBeanInfo(getClass().getName(), "A metric of this node", infos, null, null, null);
  }

  @Override
  public void setAttribute(Attribute attribute) {
    throw new UnsupportedOperationException("Metrics can only be read");
  }

  @Override
  public AttributeList setAttributes(AttributeList given) {
    throw new UnsupportedOperationException("Metrics can only be read");
  }

  @Override
  public Object invoke(String action, Object[] arguments, String[] signature) {
    throw new UnsupportedOperationException("Metrics can only be read");
  }
}
