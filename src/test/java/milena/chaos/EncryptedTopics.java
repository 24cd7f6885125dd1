package milena.chaos;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import milena.chaos.Finding.Kind;
import milena.common.config.LogConfig;
import milena.record.EncryptedBatch;
import milena.record.EncryptionKey;
import milena.record.RecordBatch;
import milena.record.RecordBatches;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Gives some topics another key all the while, and switches the encryption of one on and off. In
 * the end it searches the nodes' files for records in clear and for nonces that were used twice.
 */
final class EncryptedTopics extends Changes {
  private static final List<String> KEYS = List.of("key-1", "key-2");
  private static final List<String> ALWAYS =
      List.of("chaos-1", TransactionClients.WRITTEN, ChangelogClients.TOPIC);
  private static final String AT_TIMES = "chaos-2";
  private static final String NEVER = "chaos-0";

  private final Admin admin;
  private final History history;
  private final Random random;
  private int changes;

  /** The checksum of the batch that has the nonce; it covers the encrypted records. */
  private final Map<ByteBuffer, Long> checksums = new HashMap<>();

  private boolean foundPlainTopic;

  EncryptedTopics(Admin admin, History history, Random random, Consumer<String> diary) {
    super(random, diary);
    this.admin = admin;
    this.history = history;
    this.random = random;
  }

  /** Writes a key file for each node, all with the same keys. */
  static void createKeyFiles(Path home, int nodes, Random random) throws IOException {
    List<String> lines = KEYS.stream().map(name -> newKey(name, random)).toList();
    for (int node = 1; node <= nodes; node++) {
      writeKeys(keyFile(home, node), lines);
    }
  }

  static Path keyFile(Path home, int node) {
    return home.resolve("keys-" + node).toAbsolutePath();
  }

  /** A line of a key file. */
  static String newKey(String name, Random random) {
    byte[] secret = new byte[EncryptionKey.SECRET_BYTES];
    random.nextBytes(secret);
    return name + " = " + Base64.getEncoder().encodeToString(secret);
  }

  static void writeKeys(Path file, List<String> lines) throws IOException {
    Path next = Files.write(file.resolveSibling("next-keys"), lines);
    Files.setPosixFilePermissions(next, PosixFilePermissions.fromString("rw-------"));
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
  }

  /** What a topic is created with. */
  static Map<String, String> settingsOf(String topic) {
    return ALWAYS.contains(topic) ? Map.of(LogConfig.ENCRYPTION_KEY, KEYS.get(0)) : Map.of();
  }

  /** A value that begins with the number, and has a text by which a search finds it in a file. */
  static byte[] value(long number, String topic, int paddingBytes) {
    byte[] mark = markOf(topic).getBytes(StandardCharsets.US_ASCII);
    return ByteBuffer.allocate(Long.BYTES + mark.length + paddingBytes)
        .putLong(number)
        .put(mark)
        .array();
  }

  private static String markOf(String topic) {
    return "<record of " + topic + ">";
  }

  String told() {
    return changes + " changes of keys, " + checksums.size() + " nonces";
  }

  @Override
  void change() throws InterruptedException {
    String key = KEYS.get(random.nextInt(KEYS.size()));
    if (random.nextBoolean()) {
      set(ALWAYS.get(random.nextInt(ALWAYS.size())), key);
    } else {
      set(AT_TIMES, random.nextBoolean() ? key : "");
    }
  }

  private void set(String topic, String key) throws InterruptedException {
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    var change =
        new AlterConfigOp(new ConfigEntry(LogConfig.ENCRYPTION_KEY, key), AlterConfigOp.OpType.SET);
    if (failure(admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all()) == null) {
      changes++;
    }
  }

  /** Reads all files of the stopped nodes: their logs, and what lies about on their disks. */
  void check(Path home) throws IOException {
    try (Stream<Path> files = Files.walk(home)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        byte[] bytes = Files.readAllBytes(file);
        searchRecords(file, new String(bytes, StandardCharsets.ISO_8859_1));
        if (file.getFileName().toString().matches("\\d{20}\\.log.*")) {
          checkSegment(file, ByteBuffer.wrap(bytes));
        }
      }
    }
    if (!foundPlainTopic || checksums.isEmpty()) {
      history.found(Kind.NO_PROGRESS, "the search met no plain records, or no encrypted ones");
    }
  }

  private void searchRecords(Path file, String content) {
    foundPlainTopic |= content.contains(markOf(NEVER));
    for (String topic : ALWAYS) {
      if (content.contains(markOf(topic))) {
        history.found(Kind.IN_CLEAR, "a record of " + topic + " is in " + file);
      }
    }
  }

  private void checkSegment(Path file, ByteBuffer bytes) {
    Set<Boolean> kinds = new HashSet<>();
    for (RecordBatches batches = new RecordBatches().wrap(bytes); batches.next(); ) {
      RecordBatch batch = batches.batch();
      if (batch.hasData()) {
        kinds.add(batch.isEncrypted());
      }
      if (batch.isEncrypted()) {
        byte[] nonce = new byte[EncryptionKey.NONCE_BYTES];
        batch.slice().get(EncryptedBatch.HEAD_SIZE, nonce);
        long first = checksums.computeIfAbsent(ByteBuffer.wrap(nonce), any -> batch.crc());
        if (first != batch.crc()) {
          history.found(Kind.NONCE_REPEATED, "at offset " + batch.baseOffset() + " in " + file);
        }
      }
    }
    String directory = file.getParent().getFileName().toString();
    if (kinds.contains(false) && ALWAYS.stream().anyMatch(t -> directory.startsWith(t + "-"))) {
      history.found(Kind.IN_CLEAR, "a plain batch is in " + file);
    }
    if (kinds.size() > 1) {
      history.found(Kind.MIXED_SEGMENT, file.toString());
    }
  }
}
