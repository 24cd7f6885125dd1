package milena.bench.load;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Measures the schema registry and validation: {@code SchemaLoad SYSTEM SERVERS PIDS URL PART SIZE}
 * prints a line of JSON for each result. The part defines what the size counts.
 */
public final class SchemaLoad {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final List<String> TYPES = List.of("AVRO", "PROTOBUF", "JSON");
  private static final int READERS = 8;
  private static final int PASSES = 9;
  private static final int WARM_UP_PASSES = 4;

  /** A record has this many string fields, and about 1 KiB. */
  private static final int FIELDS = 15;

  private static final String TEXT = "x".repeat(63);

  private final String system;
  private final Map<String, Object> client;
  private final BrokerProcesses brokers;
  private final URI registry;

  private SchemaLoad(String[] args) {
    system = args[0];
    client = Map.of("bootstrap.servers", args[1], "batch.size", 256 << 10, "linger.ms", 20);
    brokers = new BrokerProcesses(args[2]);
    registry = URI.create(args[3]);
  }

  public static void main(String[] args) throws Exception {
    SchemaLoad load = new SchemaLoad(args);
    int size = Integer.parseInt(args[5]);
    switch (args[4]) {
      case "register" -> load.registrations(size);
      case "ids" -> load.readsById(size);
      case "compatibility" -> load.compatibility(size);
      case "fill" -> load.fill(size);
      case "load" -> load.awaitId(size);
      case "validation" -> load.validation(size);
      default -> throw new IllegalArgumentException(args[4]);
    }
  }

  private void registrations(int count) throws IOException {
    send("GET", "/", null);
    double[] ms = new double[count + 1];
    for (int i = 0; i <= count; i++) {
      ms[i] = timeMs("/subjects/s" + i + "/versions", schema("AVRO", FIELDS, "s" + i));
    }
    print("first registration", "ms", ms[0]);
    print("registrations on young nodes", "ms", median(ms, 0, count / 6));
    print("registrations on warm nodes", "ms", median(ms, count - count / 6, count));
  }

  private static double median(double[] values, int from, int to) {
    return Arrays.stream(values, from, to).sorted().toArray()[(to - from) / 2];
  }

  private void readsById(int count) throws Exception {
    int id = register("read", schema("AVRO", FIELDS, "f"));
    List<Callable<Void>> readers = Collections.nCopies(READERS, () -> read(id, count / READERS));
    ExecutorService threads = Executors.newCachedThreadPool();
    threads.invokeAll(readers); // The first pass warms the node up.
    long startNs = System.nanoTime();
    List<Future<Void>> results = threads.invokeAll(readers);
    threads.shutdown();
    for (Future<Void> result : results) {
      result.get();
    }
    print(
        registry.getUserInfo() == null ? "reads by id" : "authenticated reads by id",
        "requests_per_s",
        count * 1e9 / (System.nanoTime() - startNs));
  }

  /** Uses a plain socket, because the JDK's HTTP clients need more CPU time than the node. */
  private Void read(int id, int count) throws IOException {
    String header = authorization().map(value -> "Authorization: " + value + "\r\n").orElse("");
    byte[] request =
        bytes("GET /schemas/ids/%d HTTP/1.1\r\nHost: localhost\r\n%s\r\n".formatted(id, header));
    try (Socket socket = new Socket(registry.getHost(), registry.getPort())) {
      var in =
          new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1));
      for (int i = 0; i < count; i++) {
        socket.getOutputStream().write(request);
        String line = in.readLine();
        if (!line.contains(" 200 ")) {
          throw new IOException(line);
        }
        int bodyBytes = 0;
        for (; !line.isEmpty(); line = in.readLine()) {
          if (line.toLowerCase(Locale.ROOT).startsWith("content-length: ")) {
            bodyBytes = Integer.parseInt(line.split(" ")[1]);
          }
        }
        in.skip(bodyBytes);
      }
    }
    return null;
  }

  private void compatibility(int versions) throws IOException {
    for (String type : TYPES) {
      for (int fields = 1000 - versions; fields < 1000; fields++) {
        register(type, schema(type, fields, "f"));
      }
      send("PUT", "/config/" + type, Map.of("compatibility", "BACKWARD_TRANSITIVE"));
      print(
          "1,000 fields against %d versions, %s".formatted(versions, type),
          "ms",
          timeMs("/subjects/" + type + "/versions", schema(type, 1000, "f")));
    }
  }

  /** Writes the topic directly, as another registry would have. */
  private void fill(int versions) throws Exception {
    createTopic("_schemas", Map.of("cleanup.policy", "compact"));
    try (var producer =
        new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
      for (int id = 1; id <= versions; id++) {
        String version = "\"subject\":\"s%d\",\"version\":%d".formatted(id / 10, id % 10 + 1);
        String text = JSON.writeValueAsString(schema("AVRO", 5, "s" + id).get("schema"));
        var sent =
            producer.send(
                new ProducerRecord<>(
                    "_schemas",
                    "{\"keytype\":\"SCHEMA\",%s,\"magic\":1}".formatted(version),
                    "{%s,\"id\":%d,\"schema\":%s,\"deleted\":false}".formatted(version, id, text)));
        if (id == 1 || id == versions) {
          sent.get();
        }
      }
    }
  }

  /** Measures from a starting node's first response until it serves the last id. */
  private void awaitId(int id) throws InterruptedException {
    long startNs = await("/");
    print("load %,d versions".formatted(id), "ms", (await("/schemas/ids/" + id) - startNs) / 1e6);
  }

  private long await(String path) throws InterruptedException {
    while (true) {
      try {
        send("GET", path, null);
        return System.nanoTime();
      } catch (IOException e) {
        Thread.sleep(10);
      }
    }
  }

  private void validation(int records) throws Exception {
    List<String> checks =
        List.of("none AVRO", "id AVRO", "data AVRO", "data PROTOBUF", "data JSON");
    double[][] costs = new double[checks.size()][PASSES];
    try (Admin admin = Admin.create(client)) {
      for (int pass = 0; pass < PASSES; pass++) {
        for (int i = 0; i < checks.size(); i++) {
          String[] modeAndType = checks.get(i).split(" ");
          String topic = String.join("-", modeAndType) + pass;
          int id = register(topic + "-value", schema(modeAndType[1], FIELDS, "f"));
          createTopic(topic, Map.of("milena.schema.value", modeAndType[0]));
          costs[i][pass] = cpuSecondsPerGb(topic, value(modeAndType[1], id), records);
          // The next topic reuses the freed page cache. In a virtual machine, new pages cost more
          // than validation.
          admin.deleteTopics(List.of(topic)).all().get();
          Thread.sleep(200);
        }
      }
    }
    for (int i = 0; i < checks.size(); i++) {
      print(
          "validation " + checks.get(i), "cpu_s_per_gb", median(costs[i], WARM_UP_PASSES, PASSES));
    }
  }

  private double cpuSecondsPerGb(String topic, byte[] value, int records) throws Exception {
    ProducerRecord<byte[], byte[]> record = new ProducerRecord<>(topic, value);
    try (var producer =
        new KafkaProducer<>(client, new ByteArraySerializer(), new ByteArraySerializer())) {
      producer.send(record).get();
      double before = brokers.cpu();
      for (int i = 1; i < records; i++) {
        producer.send(record);
      }
      if (producer.send(record).get().offset() != records) {
        throw new IllegalStateException("The node has rejected records of " + topic);
      }
      return (brokers.cpu() - before) * 1e9 / records / value.length;
    }
  }

  private static Map<String, String> schema(String type, int fields, String prefix) {
    String text =
        switch (type) {
          case "AVRO" ->
              "{'type':'record','name':'R','fields':[%s]}"
                  .formatted(
                      repeat(
                          "{'name':'" + prefix + "%d','type':'string','default':''}", ",", fields));
          case "JSON" ->
              "{'type':'object','additionalProperties':false,'properties':{%s}}"
                  .formatted(repeat("'" + prefix + "%d':{'type':'string'}", ",", fields));
          default ->
              "syntax = 'proto3'; message R { %s }"
                  .formatted(repeat("string " + prefix + "%d = %<d;", " ", fields));
        };
    return Map.of("schemaType", type, "schema", text.replace('\'', '"'));
  }

  /** Every length and Protobuf tag is below 128, so its varint is one ASCII character. */
  private static byte[] value(String type, int id) {
    byte[] payload =
        bytes(
            switch (type) {
              case "AVRO" -> ((char) (2 * TEXT.length()) + TEXT).repeat(FIELDS);
              case "JSON" -> "{" + repeat("\"f%d\":\"" + TEXT + "\"", ",", FIELDS) + "}";
              default ->
                  IntStream.rangeClosed(1, FIELDS)
                      .mapToObj(field -> "%c%c%s".formatted(field << 3 | 2, TEXT.length(), TEXT))
                      .collect(Collectors.joining("", "\0", ""));
            });
    return ByteBuffer.allocate(5 + payload.length).put((byte) 0).putInt(id).put(payload).array();
  }

  private static String repeat(String template, String separator, int count) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(template::formatted)
        .collect(Collectors.joining(separator));
  }

  private void createTopic(String name, Map<String, String> configs) throws Exception {
    try (Admin admin = Admin.create(client)) {
      admin.createTopics(List.of(new NewTopic(name, 1, (short) 1).configs(configs))).all().get();
    }
  }

  private int register(String subject, Object schema) throws IOException {
    return send("POST", "/subjects/" + subject + "/versions", schema).get("id").asInt();
  }

  private double timeMs(String path, Object body) throws IOException {
    long startNs = System.nanoTime();
    send("POST", path, body);
    return (System.nanoTime() - startNs) / 1e6;
  }

  private JsonNode send(String method, String path, Object body) throws IOException {
    var connection = (HttpURLConnection) registry.resolve(path).toURL().openConnection();
    connection.setRequestMethod(method);
    authorization().ifPresent(value -> connection.setRequestProperty("Authorization", value));
    if (body != null) {
      connection.setRequestProperty("Content-Type", "application/json");
      connection.setDoOutput(true);
      JSON.writeValue(connection.getOutputStream(), body);
    }
    return JSON.readTree(connection.getInputStream());
  }

  private Optional<String> authorization() {
    return Optional.ofNullable(registry.getUserInfo())
        .map(user -> "Basic " + Base64.getEncoder().encodeToString(bytes(user)));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private void print(String row, String figure, double value) {
    System.out.println(
        JSON.createObjectNode()
            .put("system", system)
            .put("row", "schemas: " + row)
            .put(figure, value));
  }
}
