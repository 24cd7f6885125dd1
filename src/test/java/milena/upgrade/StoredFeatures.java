package milena.upgrade;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;

/**
 * This class adds the data that release 0.2 introduced to {@link StoredCluster}: transactions, the
 * newer groups, ACLs, users and quotas. The members of the groups are still in them when the
 * cluster ends, and one transaction is open.
 */
final class StoredFeatures {
  /** What the cluster held of these when it ended, one fact a line. */
  static final String FACTS = "features.txt";

  /** Its end moves when the open transaction is aborted. */
  static final String TOPIC = "payments";

  /** Broker settings that these features need, or that make them quick. */
  static final Map<String, String> SETTINGS =
      Map.of(
          "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
          "super.users", "User:ANONYMOUS",
          "transaction.state.log.num.partitions", "2",
          "transactional.id.expiration.ms", Integer.toString(Integer.MAX_VALUE),
          "share.coordinator.state.topic.num.partitions", "2");

  private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
  private static final Duration POLL = Duration.ofMillis(100);

  private StoredFeatures() {}

  /** Leaves its clients open: the caller's process ends next. */
  static void fill(String servers, short replicas) throws Exception {
    try (Admin admin = Admin.create(config(servers))) {
      admin.createTopics(List.of(new NewTopic(TOPIC, 1, replicas))).all().get();
      secure(admin);
      AlterConfigOp fromTheStart =
          new AlterConfigOp(
              new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
      admin
          .incrementalAlterConfigs(
              Map.of(
                  new ConfigResource(ConfigResource.Type.GROUP, "workers"), List.of(fromTheStart)))
          .all()
          .get();
    }
    KafkaProducer<String, String> producer = inTransaction(servers, "till", "committed");
    producer.commitTransaction();
    inTransaction(servers, "refunds", "aborted").abortTransaction();
    inTransaction(servers, "till", "committed again").commitTransaction();
    joinConsumerGroup(servers);
    joinShareGroup(servers);
    joinStreamsGroup(servers);
    inTransaction(servers, "unfinished", "never committed");
  }

  private static void secure(Admin admin) throws Exception {
    AclBinding rule =
        new AclBinding(
            new ResourcePattern(ResourceType.TOPIC, "pay", PatternType.PREFIXED),
            new AccessControlEntry("User:ann", "*", AclOperation.READ, AclPermissionType.ALLOW));
    admin.createAcls(List.of(rule)).all().get();
    ScramCredentialInfo scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
    admin
        .alterUserScramCredentials(List.of(new UserScramCredentialUpsertion("ann", scram, "open")))
        .all()
        .get();
    ClientQuotaAlteration quota =
        new ClientQuotaAlteration(
            new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "ann")),
            List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1e6)));
    admin.alterClientQuotas(List.of(quota)).all().get();
  }

  private static KafkaProducer<String, String> inTransaction(
      String servers, String id, String value) throws Exception {
    Map<String, Object> config = config(servers);
    config.put("transactional.id", id);
    KafkaProducer<String, String> producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    producer.initTransactions();
    producer.beginTransaction();
    producer.send(new ProducerRecord<>(TOPIC, value)).get();
    return producer;
  }

  private static void joinConsumerGroup(String servers) {
    Map<String, Object> config = config(servers);
    config.putAll(
        Map.of("group.id", "ledger", "group.protocol", "consumer", "enable.auto.commit", "false"));
    KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of(TOPIC));
    while (consumer.assignment().isEmpty()) {
      consumer.poll(POLL);
    }
    consumer.commitSync(Map.of(PARTITION, new OffsetAndMetadata(2, "by ledger")));
  }

  private static void joinShareGroup(String servers) {
    Map<String, Object> config = config(servers);
    config.put("group.id", "workers");
    KafkaShareConsumer<String, String> consumer =
        new KafkaShareConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of(TOPIC));
    for (int read = 0; read < 3; ) {
      read += consumer.poll(POLL).count();
    }
    consumer.commitSync();
  }

  private static void joinStreamsGroup(String servers) throws InterruptedException {
    Properties config = new Properties();
    config.putAll(config(servers));
    config.putAll(Map.of("application.id", "totals", "group.protocol", "streams"));
    CountDownLatch read = new CountDownLatch(1);
    StreamsBuilder topology = new StreamsBuilder();
    topology.stream(TOPIC, Consumed.with(Serdes.String(), Serdes.String()))
        .foreach((key, value) -> read.countDown());
    new KafkaStreams(topology.build(), config).start();
    read.await();
  }

  /** All that a client can see of these, and that doesn't change with time. */
  static List<String> facts(String servers) throws Exception {
    List<String> facts = new ArrayList<>();
    try (Admin admin = Admin.create(config(servers))) {
      facts.add("rules " + admin.describeAcls(AclBindingFilter.ANY).values().get());
      facts.add("users " + admin.describeUserScramCredentials().all().get());
      facts.add("quotas " + admin.describeClientQuotas(ClientQuotaFilter.all()).entities().get());
      facts.add("ledger " + admin.listConsumerGroupOffsets("ledger").all().get());
      facts.add(
          "workers "
              + admin
                  .listShareGroupOffsets(Map.of("workers", new ListShareGroupOffsetsSpec()))
                  .partitionsToOffsetInfo("workers")
                  .get()
                  .get(PARTITION)
                  .startOffset());
      admin.listGroups().all().get().stream()
          .map(group -> "group " + group.groupId() + " " + group.type().orElseThrow())
          .sorted()
          .forEach(facts::add);
    }
    facts.add("committed " + committed(servers));
    return facts;
  }

  /** Fences the transaction that was left open, and commits one in its place. */
  static void commitOneMore(String servers, String value) throws Exception {
    try (KafkaProducer<String, String> producer = inTransaction(servers, "unfinished", value)) {
      producer.commitTransaction();
    }
  }

  /** The values that a reader of committed records gets. */
  static List<String> committed(String servers) {
    Map<String, Object> config = config(servers);
    config.put("isolation.level", "read_committed");
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(Set.of(PARTITION));
      consumer.seekToBeginning(Set.of(PARTITION));
      long end = consumer.endOffsets(Set.of(PARTITION)).get(PARTITION);
      List<String> values = new ArrayList<>();
      while (consumer.position(PARTITION) < end) {
        consumer.poll(POLL).forEach(record -> values.add(record.value()));
      }
      return values;
    }
  }

  private static Map<String, Object> config(String servers) {
    return new HashMap<>(Map.of("bootstrap.servers", servers));
  }
}
