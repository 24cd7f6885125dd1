package milena.metrics;

import java.util.List;
import java.util.Locale;

/**
 * Defines a metric's names and meaning. Its series differ in their labels.
 *
 * @param name the Prometheus name; null if only JMX has the metric
 * @param help the help text
 * @param bean the MBean; null if Kafka has no such metric
 * @param labels the names of the labels
 */
public record Family(String name, Kind kind, String help, Bean bean, List<String> labels) {
  private static final String RATE = "PerSec";
  private static final String SHARE = "Percent";

  /** How a metric's values change. */
  public enum Kind {
    /** Only grows; people look at its rate. */
    COUNTER("counter"),
    GAUGE("gauge"),
    /** A share of time, 0 to 1, which Kafka's MBean has as a rate. */
    SHARE("gauge"),
    /** Quantiles of the last minutes. */
    SUMMARY("summary");

    /** The type for Prometheus. */
    public final String type;

    Kind(String type) {
      this.type = type;
    }
  }

  /**
   * Kafka's MBean: {@code group:type=type,name=name}.
   *
   * @param isAttribute whether {@code name} is an attribute of {@code group:type=type} instead, as
   *     in the metrics of Kafka's clients
   */
  public record Bean(String group, String type, String name, boolean isAttribute) {}

  /** A counter of Kafka, whose MBean's name ends in {@code PerSec}. */
  public static Family counter(
      String group, String type, String name, String help, String... labels) {
    return kafka(Kind.COUNTER, group, type, name, help, labels);
  }

  /** A gauge of Kafka. */
  public static Family gauge(
      String group, String type, String name, String help, String... labels) {
    return kafka(Kind.GAUGE, group, type, name, help, labels);
  }

  /** A share of time, 0 to 1, whose MBean's name ends in {@code Percent}. */
  public static Family share(
      String group, String type, String name, String help, String... labels) {
    return kafka(Kind.SHARE, group, type, name, help, labels);
  }

  /** A histogram of Kafka. */
  public static Family summary(
      String group, String type, String name, String help, String... labels) {
    return kafka(Kind.SUMMARY, group, type, name, help, labels);
  }

  /** A metric that Kafka shows as an attribute, such as {@code current-leader}. */
  public static Family attribute(
      Kind kind,
      String name,
      String group,
      String type,
      String attribute,
      String help,
      String... labels) {
    return new Family(name, kind, help, new Bean(group, type, attribute, true), List.of(labels));
  }

  /** An attribute for JMX alone, since Prometheus gets its values from another family. */
  public static Family onlyAttribute(
      String group, String type, String attribute, String... labels) {
    return attribute(Kind.GAUGE, null, group, type, attribute, "", labels);
  }

  /** A metric that Kafka doesn't have, by its name for Prometheus. */
  public static Family own(Kind kind, String name, String help, String... labels) {
    return new Family(name, kind, help, null, List.of(labels));
  }

  /**
   * A text that Kafka shows as an attribute. For Prometheus it is the label of a series whose value
   * is 1.
   */
  public static Family state(
      String name, String group, String type, String attribute, String help) {
    return attribute(Kind.GAUGE, name, group, type, attribute, help, attribute.replace('-', '_'));
  }

  /** Whether this is a text, the only label's value. */
  public boolean isState() {
    return bean != null
        && bean.isAttribute()
        && labels.equals(List.of(bean.name().replace('-', '_')));
  }

  private static Family kafka(
      Kind kind, String group, String type, String name, String help, String[] labels) {
    return new Family(
        prometheusName(group + "_" + type + "_", name),
        kind,
        help,
        new Bean(group, type, name, false),
        List.of(labels));
  }

  /** The name that the example rules of Prometheus' JMX exporter give. */
  private static String prometheusName(String prefix, String name) {
    String plain = name;
    String end = "";
    if (name.endsWith(RATE)) {
      plain = name.substring(0, name.length() - RATE.length());
      end = "_total";
    } else if (name.endsWith(SHARE)) {
      plain = name.substring(0, name.length() - SHARE.length());
      end = "_percent";
    }
    return (prefix + plain + end).replaceAll("[^A-Za-z0-9]", "_").toLowerCase(Locale.ROOT);
  }
}
