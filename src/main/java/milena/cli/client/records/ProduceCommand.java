package milena.cli.client.records;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import milena.cli.client.BrokerChecks;
import milena.cli.client.ClientCommand;
import milena.cli.client.CommandFailure;
import milena.cli.client.Progress;
import milena.cli.client.ResultTable;
import milena.cli.client.Topics;
import milena.cli.client.UsageError;
import milena.common.ClientText;
import milena.common.TextInput;
import milena.record.tools.PartFormat;
import milena.record.tools.PartFormats;
import milena.record.tools.RecordContent;
import milena.record.tools.UnusableInput;
import milena.schemas.cli.InputEncoder;
import milena.schemas.cli.RegistryOption;
import milena.schemas.core.view.TopicEncoder;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes records to a topic. */
@Command(
    name = "produce",
    description = {
      "Writes records to a topic: the values given, or each line of files or standard input.",
      "Prints the partitions and offsets that were written."
    },
    footer = {
      "",
      "Examples:",
      "  milena produce greetings hello 'how are you'",
      "  milena produce orders --key-separator : < orders.txt",
      "  milena produce orders --key 17 --header source=cli '{\"state\":\"paid\"}'",
      "  milena produce orders --tombstone 17",
      "  milena produce counts --key-format long --value-format long --key 17 42",
      "  milena produce orders --encode < orders.jsonl",
      "  milena consume orders --committed --format json | milena produce copy --format json --keep-partitions"
    })
public final class ProduceCommand extends ClientCommand {
  /** How input lines are read. */
  enum LineFormat {
    lines,
    json
  }

  /** A line is copied several times on its way to the producer's buffer. */
  private static final int LINE_BYTES_MAX =
      (int) Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 16);

  private static final int ERROR_CHARS_MAX = 1000;

  @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic to write to.")
  private String topic;

  @Parameters(index = "1..*", paramLabel = "VALUE", description = "Values, one record each.")
  private List<String> values = List.of();

  @Option(
      names = {"-f", "--file"},
      paramLabel = "FILE",
      description = "Read lines from this file. Repeatable.")
  private List<Path> files = List.of();

  @Option(
      names = {"-k", "--key"},
      paramLabel = "KEY",
      description = "The key of each record.")
  private String key;

  @Option(
      names = "--key-separator",
      paramLabel = "TEXT",
      description = "Separates key and value in a line; \\t is a tab.")
  private String separator;

  @Option(
      names = "--tombstone",
      paramLabel = "KEY",
      description = "Write a record with this key and a null value, and read no input. Repeatable.")
  private List<String> tombstones = List.of();

  @Option(
      names = "--null-marker",
      paramLabel = "TEXT",
      description = "Write null for a key or value in the input that equals this text.")
  private String nullMarker;

  @Option(
      names = {"--property", "--reader-property"},
      paramLabel = "NAME=VALUE",
      description = "As in Kafka's tool: " + KafkaProperties.OF_PRODUCER + ".")
  private Map<String, String> properties = new LinkedHashMap<>();

  @Option(
      names = {"-H", "--header"},
      paramLabel = "NAME=VALUE",
      description = "A header of each record. Repeatable.")
  private List<String> headers = List.of();

  @Option(
      names = {"-p", "--partition"},
      paramLabel = "N",
      description = "The partition to write to (default: chosen by the key).")
  private Integer partition;

  @Option(
      names = "--keep-partitions",
      description = "With --format json, write each record to the partition that its line names.")
  private boolean keepsPartitions;

  @Option(
      names = "--format",
      defaultValue = "lines",
      description = "lines: values; json: objects as 'consume --format json' prints them.")
  private LineFormat format;

  @Option(
      names = "--encode",
      description =
          "Encode JSON values with the latest schema of TOPIC-value, and keys with that of TOPIC-key if it exists. The schemas come from --registry, or else from the cluster's _schemas topic.")
  private boolean encode;

  @Mixin private FormatOptions formatOptions;
  @Mixin private RegistryOption registry;

  @Option(
      names = {"--acks", "--request-required-acks"},
      paramLabel = "0|1|all",
      description = "The producer's acks setting (default: that of --client-config, else all).")
  private String acks;

  @Option(
      names = {"--compression", "--compression-codec"},
      paramLabel = "TYPE",
      description = "none, gzip, snappy, lz4, zstd.")
  private String compression;

  private PartFormats formats;
  private InputRecord input;
  private RecordSender sender;
  private Progress progress;

  /** Runs before the first record is sent, so that no input creates no topic. */
  private Runnable topicCheck;

  private int partitionCount;

  @Override
  protected void run() throws Exception {
    applyProperties();
    formats = formats();
    checkOptions();
    input = input();
    progress = new Progress(err());
    Properties config = config();
    boolean isNew = !exists();
    KafkaProducer<byte[], byte[]> producer =
        cluster.producer(config, acks != null ? acks : config.getProperty("acks", "all").strip());
    sender = new RecordSender(producer, topic);
    topicCheck = () -> checkTopic(producer, isNew);
    try (producer) {
      sendAll(tombstones.isEmpty() ? values : tombstones);
      sender.flush();
      if (progress.count() == 0 && !json) {
        err().println("No input, nothing written.");
        err().flush();
      }
    } catch (TimeoutException e) {
      throw Topics.explain(
          e, admin(), List.of(topic), each -> partition == null || partition == each.partition());
    } finally {
      // The lines before the faulty one are written: report them, so that nobody writes them
      // twice.
      progress.end();
      report(sender.written());
    }
  }

  @Override
  protected boolean writes() {
    return true;
  }

  private void applyProperties() {
    if (!properties.isEmpty()) {
      if (separator != null || nullMarker != null) {
        throw new UsageError("Give either --property, or --key-separator and --null-marker.");
      }
      separator = new KafkaProperties(properties).keySeparator();
      nullMarker = properties.get("null.marker");
    }
    separator = RecordFormat.unescaped(separator);
  }

  private PartFormats formats() {
    PartFormats chosen = formatOptions.chosen();
    if (encode && chosen.value() != PartFormat.AUTO) {
      throw new UsageError("Give either --encode or --value-format.");
    }
    return encode ? new PartFormats(chosen.key(), PartFormat.SCHEMA) : chosen;
  }

  private void checkOptions() {
    if (keepsPartitions && (format != LineFormat.json || partition != null)) {
      throw new UsageError("--keep-partitions needs --format json, and excludes --partition.");
    }
    if (format == LineFormat.json
        && !EnumSet.of(PartFormat.AUTO, PartFormat.SCHEMA)
            .containsAll(List.of(formats.key(), formats.value()))) {
      throw new UsageError(
          "With --format json each line has its bytes, so the format of keys and values can only be auto or schema.");
    }
    boolean hasInput = !values.isEmpty() || !files.isEmpty();
    boolean describesLines = key != null || separator != null || nullMarker != null;
    if (format == LineFormat.json && describesLines) {
      throw new UsageError(
          "With --format json each line has its own key and nulls: leave out --key, --key-separator and --null-marker.");
    }
    if (key != null && separator != null) {
      throw new UsageError("Each line has its own key with --key-separator: leave out --key.");
    }
    if ("".equals(separator)) {
      throw new UsageError("The key separator must not be empty.");
    }
    if (!tombstones.isEmpty() && (hasInput || describesLines || format == LineFormat.json)) {
      throw new UsageError(
          "--tombstone takes no other input. To mix values and tombstones, use --key-separator and --null-marker.");
    }
  }

  private Properties config() {
    Properties config = cluster.producerProperties();
    config.putIfAbsent("batch.size", "131072");
    // The topic's max.message.bytes decides how large a record may be, not the client's default.
    int requestBytes = LINE_BYTES_MAX + (1 << 20);
    config.putIfAbsent("max.request.size", Integer.toString(requestBytes));
    config.putIfAbsent("buffer.memory", Integer.toString(Math.max(32 << 20, requestBytes)));
    if (compression != null) {
      config.put("compression.type", compression);
    }
    return config;
  }

  /** Input may go on for days, so the admin client is closed before it. */
  private boolean exists() {
    try (Admin admin = cluster.admin()) {
      return !Topics.existing(admin, List.of(topic)).isEmpty();
    }
  }

  /** The producer's first request makes the brokers create a missing topic, if they may. */
  private void checkTopic(KafkaProducer<byte[], byte[]> producer, boolean isNew) {
    if (isNew) {
      try (Admin admin = cluster.admin()) {
        BrokerChecks.requireAutoCreation(admin, topic);
      }
    }
    try {
      partitionCount = producer.partitionsFor(topic).size();
    } catch (TimeoutException e) {
      throw isNew
          ? new CommandFailure(
              "There is no topic %s. Create it with 'milena topics create %1$s'.".formatted(topic))
          : e;
    }
    if (isNew) {
      printError("Topic " + topic + " didn't exist, and was created with the default settings.");
    }
    if (partition != null) {
      // Fail early: the producer would wait its whole timeout for a missing partition.
      Topics.requirePartition(topic, partition, partitionCount);
    }
  }

  private InputRecord input() {
    List<Header> all = headers.stream().map(ProduceCommand::header).toList();
    boolean isJson = format == LineFormat.json;
    TopicEncoder encoder =
        formats.needsSchema()
            ? InputEncoder.of(registry, cluster, topic, formats, isJson)
            : new TopicEncoder(Optional.empty(), Optional.empty(), false);
    InputRecord plain =
        !tombstones.isEmpty()
            ? InputRecord.tombstones(all)
            : isJson
                ? InputRecord.json(all, encoder.parts(), warningOnce())
                : InputRecord.lines(key, separator, nullMarker, all);
    return line -> encoder.encode(formats.parse(plain.of(line)));
  }

  /** Converting records to plain JSON may be intended, so this is no error. */
  private Consumer<String> warningOnce() {
    Set<String> warned = new HashSet<>();
    return part -> {
      if (warned.add(part)) {
        printError(
            "The input has decoded %ss instead of their bytes, and they are written as text. Add --encode to use a schema, or export the records again without --decode."
                .formatted(part));
      }
    };
  }

  private static Header header(String text) {
    String[] parts = text.split("=", 2);
    if (parts.length < 2) {
      throw new UsageError("--header NAME=VALUE can't be '" + text + "'.");
    }
    return new RecordHeader(parts[0], parts[1].getBytes(StandardCharsets.UTF_8));
  }

  private void sendAll(List<String> arguments) throws Exception {
    for (int i = 0; i < arguments.size(); i++) {
      String source = "Argument " + (i + 1);
      send(arguments.get(i).getBytes(StandardCharsets.UTF_8), () -> source);
    }
    for (Path file : files) {
      try (InputStream in = Files.newInputStream(file)) {
        sendLines(file.toString(), in);
      } catch (IOException e) {
        throw new CommandFailure("The file " + file + " can't be read", e);
      }
    }
    if (arguments.isEmpty() && files.isEmpty()) {
      sendLines("standard input", System.in);
    }
  }

  private void sendLines(String name, InputStream unlimited) throws Exception {
    InputStream in = new LimitedLines(unlimited, LINE_BYTES_MAX);
    // A whole line as a value may be empty, or begin with any bytes. Other lines are text.
    boolean isText =
        format == LineFormat.json || separator != null || formats.value() != PartFormat.AUTO;
    // Latin-1 maps each byte to one character, so values are written exactly as read.
    Charset exact = StandardCharsets.ISO_8859_1;
    TextInput text =
        isText
            ? TextInput.of(in, exact)
            : new TextInput(new BufferedReader(new InputStreamReader(in, exact), 1 << 16), exact);
    Charset charset = text.charset().equals(exact) ? exact : StandardCharsets.UTF_8;
    for (long next = 1; ; ) {
      long number = next;
      Supplier<String> source = () -> "Line " + number + " of " + name;
      List<String> lines = readValue(text.reader(), source);
      if (lines.isEmpty()) {
        return;
      }
      next += lines.size();
      String value = lines.size() == 1 ? lines.get(0) : String.join("\n", lines);
      if (charset != exact && !TextInput.isValid(value)) {
        throw new CommandFailure(
            "%s is not valid %s text, which the byte order mark announces."
                .formatted(source.get(), text.charset()));
      }
      if (!isText || !isEmpty(value)) {
        send(value.getBytes(charset), source);
      }
    }
  }

  /** Returns the lines of the next record, and none at the end of the input. */
  private List<String> readValue(BufferedReader reader, Supplier<String> source)
      throws IOException {
    try {
      String line = reader.readLine();
      if (line == null) {
        return List.of();
      }
      boolean isJson = formats.value() == PartFormat.SCHEMA || formats.value() == PartFormat.JSON;
      return isJson && separator == null ? JsonLines.ofValue(line, reader) : List.of(line);
    } catch (UnusableInput e) {
      throw failureAt(source, e);
    }
  }

  /** The separator may be a tab or a space itself. */
  private boolean isEmpty(String line) {
    return line.isBlank() && (separator == null || !line.contains(separator));
  }

  private void send(byte[] line, Supplier<String> source) throws Exception {
    RecordContent record;
    try {
      record = input.of(line);
    } catch (CommandFailure | UnusableInput e) {
      throw failureAt(source, e);
    }
    if (progress.count() == 0) {
      topicCheck.run();
    }
    sender.send(record, keepsPartitions ? sourcePartition(record, source) : partition, source);
    progress.step();
  }

  private Integer sourcePartition(RecordContent record, Supplier<String> source) {
    Integer kept = record.sourcePartition();
    if (kept == null || kept < 0 || kept >= partitionCount) {
      throw new CommandFailure(
          "%s: --keep-partitions needs a partition from 0 to %d of %s, but the record has %s."
              .formatted(source.get(), partitionCount - 1, topic, kept == null ? "none" : kept));
    }
    return kept;
  }

  private static CommandFailure failureAt(Supplier<String> source, RuntimeException cause) {
    return new CommandFailure(
        source.get() + ": " + ClientText.cut(cause.getMessage(), ERROR_CHARS_MAX));
  }

  private void report(ResultTable rows) {
    if (json) {
      show(rows);
    } else if (!rows.isEmpty()) {
      rows.print(err());
    }
  }
}
