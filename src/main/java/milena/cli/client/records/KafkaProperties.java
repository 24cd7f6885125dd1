package milena.cli.client.records;

import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import milena.cli.client.UsageError;

/** Translates the {@code --property} values of Kafka's console consumer and producer. */
record KafkaProperties(Map<String, String> values) {
  static final String OF_CONSUMER =
      "print.partition, print.offset, print.key, print.value, key.separator";
  static final String OF_PRODUCER = "parse.key, key.separator, null.marker";

  /** The {@link RecordFormat} template that prints what Kafka's consumer prints. */
  String template() {
    requireOnly(OF_CONSUMER, "--format");
    StringJoiner template = new StringJoiner(separator().replace("%", "%%"));
    for (List<String> part :
        List.of(
            List.of("print.partition", "Partition:%p"),
            List.of("print.offset", "Offset:%o"),
            List.of("print.key", "%k"),
            List.of("print.value", "%v"))) {
      if (flag(part.get(0), part.get(0).equals("print.value"))) {
        template.add(part.get(1));
      }
    }
    return template.toString();
  }

  /** The separator of Kafka's producer; null if lines have no keys. */
  String keySeparator() {
    requireOnly(OF_PRODUCER, "--format json");
    if (flag("parse.key", false)) {
      return separator();
    }
    if (values.containsKey("key.separator")) {
      throw new UsageError("key.separator needs --property parse.key=true.");
    }
    return null;
  }

  private String separator() {
    return values.getOrDefault("key.separator", "\t");
  }

  private boolean flag(String name, boolean otherwise) {
    String value = values.getOrDefault(name, Boolean.toString(otherwise));
    if (!value.matches("(?i)true|false")) {
      throw new UsageError(name + " must be true or false.");
    }
    return Boolean.parseBoolean(value);
  }

  private void requireOnly(String known, String alternative) {
    for (String name : values.keySet()) {
      if (!List.of(known.split(", ")).contains(name)) {
        throw new UsageError(
            "--property takes %s, but not %s. Use %s.".formatted(known, name, alternative));
      }
    }
  }
}
