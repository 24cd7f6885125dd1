package milena.chaos;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import milena.chaos.Clients.Protocol;
import milena.chaos.Finding.Kind;
import milena.chaos.process.Loopback;
import milena.chaos.process.Namespaces;
import milena.chaos.process.NodeProcess;
import milena.chaos.process.Place;
import milena.chaos.process.ProcessCluster;
import milena.chaos.process.Shell;
import milena.chaos.standby.StandbyCluster;
import milena.common.config.BalancerConfig;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;

/**
 * One run: a cluster, clients, faults for a while, then peace, and the reckoning.
 *
 * <p>The seed decides the faults and what clients send; when exactly each happens is the machine's.
 */
final class ChaosRun {
  /** Of the groups, in turn. Those with classic members get different assignors by their names. */
  static final List<Protocol> PROTOCOLS =
      List.of(Protocol.CLASSIC, Protocol.EITHER, Protocol.CONSUMER);

  private static final int TOPICS = 4;
  private static final int PARTITIONS = 4;
  private static final int CALM_EVERY = 6;
  private static final int PROGRESS_SECONDS = 240;
  private static final int TOGETHER_SECONDS = 240;

  /**
   * What a run is like.
   *
   * @param faults how long things break
   * @param perSecond records of all producers together
   * @param breakable whether links and disks break too
   * @param mirrored whether a second cluster mirrors the first
   * @param secure whether {@link SecureClients} run too
   * @param operatorEvery one step in so many is the operator's
   * @param home where the nodes' outputs, their files and the diary go
   */
  record Options(
      long seed,
      int nodes,
      Duration faults,
      int producers,
      int perSecond,
      int groups,
      boolean breakable,
      boolean mirrored,
      boolean secure,
      Set<Faults.Fault> faultsToUse,
      Set<Operator.Action> actions,
      int operatorEvery,
      Path home) {}

  /** What came of it. */
  record Result(
      List<Finding> findings,
      Map<Faults.Fault, Integer> faults,
      Map<Operator.Action, Integer> actions,
      Map<String, Integer> errors,
      String story) {}

  private final Options options;
  private final History history = new History();
  private final List<TopicPartition> partitions = new ArrayList<>();

  /** Those whose replicas have the same bytes; each replica compacts by itself. */
  private final List<TopicPartition> uncompacted;

  private final List<TopicPartition> allPartitions;
  private final PrintStream diary;
  private Faults faults;
  private Optional<StandbyCluster> standby;
  private TransactionClients transactions;
  private StreamClients streams;
  private LeaderAcks leaderAcks;
  private Optional<SecureClients> secure = Optional.empty();

  private ChaosRun(Options options) throws IOException {
    this.options = options;
    Files.createDirectories(options.home());
    this.diary = new PrintStream(options.home().resolve("diary.log").toFile());
    for (int topic = 0; topic < TOPICS; topic++) {
      for (int partition = 0; partition < PARTITIONS; partition++) {
        partitions.add(new TopicPartition("chaos-" + topic, partition));
      }
    }
    this.uncompacted =
        Stream.concat(partitions.stream(), TransactionClients.partitions().stream()).toList();
    this.allPartitions =
        Stream.of(uncompacted, ChangelogClients.PARTITIONS, StreamClients.partitions())
            .flatMap(List::stream)
            .toList();
  }

  /** Runs it all; nothing of it is left but what is in the home directory. */
  static Result run(Options options) throws Exception {
    ChaosRun run = new ChaosRun(options);
    // The standby is not encrypted, and the home directory is searched for plaintext.
    Path standbyHome = Path.of(options.home() + "-standby");
    try (Place place =
            options.breakable()
                ? Namespaces.create(options.nodes(), options.home(), 256)
                : new Loopback(options.home());
        ProcessCluster cluster =
            new ProcessCluster(options.nodes(), place, options.home(), nodeSettings(options));
        StandbyCluster standby =
            options.mirrored()
                ? new StandbyCluster(standbyHome, cluster.bootstrapServers())
                : null) {
      run.standby = Optional.ofNullable(standby);
      return run.in(place, cluster);
    } finally {
      run.diary.close();
    }
  }

  private static IntFunction<Map<String, String>> nodeSettings(Options options) throws IOException {
    Map<String, String> settings = new HashMap<>(ChangelogClients.NODE_SETTINGS);
    EncryptedTopics.createKeyFiles(options.home(), options.nodes(), new Random(options.seed()));
    settings.putAll(ShareClients.NODE_SETTINGS);
    settings.putAll(TieredTopics.nodeSettings(options.home()));
    if (Boolean.getBoolean("chaos.balancer")) {
      settings.put(BalancerConfig.ENABLE, "true");
      settings.put("milena.balancer.broker.down.ms", "5000"); // shorter than many faults
    }
    // The active segment isn't compacted, so the internal topics' defaults would fill the disks.
    for (String log :
        List.of("log", "offsets.topic", "transaction.state.log", "share.coordinator.state.topic")) {
      settings.put(log + ".segment.bytes", Integer.toString(1 << 20));
    }
    settings.put("group.consumer.min.session.timeout.ms", "10000");
    settings.put("group.consumer.session.timeout.ms", "10000");
    settings.put("group.consumer.min.heartbeat.interval.ms", "1000");
    settings.put("group.consumer.heartbeat.interval.ms", "1000");
    return node -> {
      Map<String, String> own = new HashMap<>(settings);
      own.put(
          "milena.encryption.key-file", EncryptedTopics.keyFile(options.home(), node).toString());
      return own;
    };
  }

  /** As {@link ProcessCluster#await}; a node that gave up its start is started again meanwhile. */
  private boolean await(int seconds, BooleanSupplier condition) {
    return ProcessCluster.await(
        seconds,
        () -> {
          faults.noticeTheDead();
          return condition.getAsBoolean();
        });
  }

  private void tell(String what) {
    diary.println(LocalTime.now().truncatedTo(ChronoUnit.MILLIS) + " " + what);
  }

  private Result in(Place place, ProcessCluster cluster) throws Exception {
    history.onFinding(finding -> tell("FOUND " + finding));
    SecuritySetup security =
        options.secure() ? new SecuritySetup(cluster, place, options.home()) : null;
    cluster.startAll();
    Random random = new Random(options.seed());
    try (Admin admin = cluster.admin()) {
      createTopics(admin);
      if (security != null) {
        secure =
            Optional.of(SecureClients.start(security, admin, history, options.seed(), this::tell));
      }
      standby.ifPresent(mirror -> mirror.follow(allPartitions));
      long beganMs = System.currentTimeMillis();
      Clients clients = new Clients(cluster.bootstrapServers(), history, partitions);
      for (int i = 0; i < options.producers(); i++) {
        clients.startProducer(
            random.nextLong(), Math.max(1, options.perSecond() / options.producers()));
      }
      for (int group = 0; group < options.groups(); group++) {
        for (int member = 0; member < 2; member++) {
          clients.startMember(
              "group-" + group,
              "member-" + group + "-" + member,
              PROTOCOLS.get(group % PROTOCOLS.size()),
              random.nextLong());
        }
      }
      transactions = new TransactionClients(cluster.bootstrapServers(), history);
      transactions.start(new Random(random.nextLong()));
      ChangelogClients changelog = new ChangelogClients(cluster.bootstrapServers(), history);
      changelog.start(new Random(random.nextLong()));
      streams = new StreamClients(cluster.bootstrapServers(), history);
      streams.start(new Random(options.seed()));
      leaderAcks = new LeaderAcks(cluster.bootstrapServers(), history);
      leaderAcks.start();
      Topics topics = new Topics(admin, history, new Random(random.nextLong()), this::tell);
      PartitionChanges changes =
          new PartitionChanges(
              admin,
              history,
              allPartitions,
              cluster.ids(),
              new Random(random.nextLong()),
              this::tell);
      EncryptedTopics encrypted =
          new EncryptedTopics(admin, history, new Random(random.nextLong()), this::tell);
      TieredTopics tiered =
          new TieredTopics(options.home(), new Random(options.seed()), this::tell);
      Rereaders rereaders = new Rereaders(cluster.bootstrapServers(), admin, history, uncompacted);
      rereaders.start();
      topics.start();
      faults =
          new Faults(
              cluster,
              place,
              history,
              random,
              options.faultsToUse(),
              new Aiming(admin, allPartitions, random),
              this::tell);
      awaitProgress("at the start");
      Operator.Scene scene =
          new Operator.Scene(
              cluster,
              faults,
              new Replicas(admin, withInternalTopics()),
              history,
              options.home(),
              new Random(random.nextLong()),
              this::tell);
      Operator operator = new Operator(scene, options.actions(), beganMs);
      operator.prepare();
      changes.start();
      encrypted.start();
      tiered.start();
      breakThings(random, operator);
      tell("peace");
      faults.mendAll();
      tiered.end();
      awaitProgress("after all");
      changes.end();
      encrypted.end();
      topics.end();
      topics.check();
      Replicas replicas = new Replicas(admin, allPartitions);
      awaitTogether(replicas);
      tell("all replicas are in sync");
      // Each workload mostly waits for its own sessions and transactions to time out.
      CompletableFuture<Void> finished =
          CompletableFuture.allOf(
              inBackground(() -> transactions.finish(PROGRESS_SECONDS)),
              inBackground(() -> streams.finish(PROGRESS_SECONDS)));
      clients.stopProducers();
      finish(changelog);
      awaitAllDelivered();
      clients.stopMembers();
      finished.join();
      tell("the workloads have finished");
      rereaders.finish(PROGRESS_SECONDS);
      if (secure.isPresent()) {
        secure.get().finish(PROGRESS_SECONDS);
        tell(secure.get().shareGroup().summary());
      }
      String withAcksOne = leaderAcks.finish(cluster.nodes());
      long there = clients.readAll();
      checkStandby();
      Map<TopicPartition, List<Integer>> holders = new HashMap<>();
      for (TopicPartition partition : allPartitions) {
        holders.put(partition, replicas.of(partition));
      }
      Map<TopicPartition, ReplicaFiles.Required> required = new HashMap<>();
      for (TopicPartition partition : uncompacted) {
        required.put(partition, replicas.required(partition));
      }
      faults.noticeTheDead();
      faults.checkSurvivor();
      if (cluster.nodes().stream().anyMatch(NodeProcess::reportsRollback)) {
        history.found(Kind.ROLLBACK, "the nodes' outputs have the cause");
      }
      cluster.nodes().forEach(NodeProcess::terminate);
      cluster.nodes().forEach(NodeProcess::stop);
      long batches = compareReplicas(cluster, holders, required);
      encrypted.check(options.home());
      List<Finding> findings = history.finish();
      if (!findings.isEmpty()) {
        keepDisks(place, cluster);
      }
      String story =
          "%d acknowledged, %d there, %d read, %d commits, %d batches compared, %s, %s, %s, %s, %s, %s, %s, %s, %s"
              .formatted(
                  history.acknowledgements(),
                  there,
                  history.polls(),
                  history.commits(),
                  batches,
                  transactions.told(),
                  streams.told(),
                  changelog.told(),
                  topics.told(),
                  changes.told(),
                  encrypted.told(),
                  tiered.told(),
                  rereaders.told(),
                  withAcksOne);
      Map<String, Integer> errors = clients.errors();
      errors.putAll(transactions.errors());
      errors.putAll(streams.errors());
      tell(story + ", " + faults.counts() + ", " + operator.counts() + ", " + errors);
      return new Result(findings, faults.counts(), operator.counts(), errors, story);
    }
  }

  private static CompletableFuture<Void> inBackground(Runnable task) {
    return CompletableFuture.runAsync(task, each -> new Thread(each).start());
  }

  private void checkStandby() {
    if (standby.isPresent()) {
      List<TopicPartition> compared = new ArrayList<>(allPartitions);
      compared.removeAll(ChangelogClients.PARTITIONS);
      standby
          .get()
          .check(compared, history::deletable)
          .ifPresentOrElse(
              what -> history.found(Kind.MIRROR_DIFFERS, what),
              () -> tell("the standby has the same records and committed offsets"));
    }
  }

  private List<TopicPartition> withInternalTopics() {
    return Stream.concat(
            allPartitions.stream(),
            Stream.of("__consumer_offsets", "__transaction_state")
                .map(topic -> new TopicPartition(topic, 0)))
        .toList();
  }

  private void createTopics(Admin admin) throws Exception {
    Map<String, Integer> topics = new TreeMap<>();
    admin.createTopics(List.of(ChangelogClients.topic(), LeaderAcks.topic())).all().get();
    admin.createTopics(StreamClients.topics()).all().get();
    uncompacted.forEach(p -> topics.merge(p.topic(), 1, Integer::sum));
    int index = 0;
    for (Map.Entry<String, Integer> topic : topics.entrySet()) {
      Map<String, String> settings = new HashMap<>(EncryptedTopics.settingsOf(topic.getKey()));
      settings.putAll(TieredTopics.settingsOf(topic.getKey()));
      if (index++ % 2 == 0) {
        settings.put("flush.messages", "1");
      }
      NewTopic wanted = new NewTopic(topic.getKey(), topic.getValue(), (short) 3).configs(settings);
      admin.createTopics(List.of(wanted)).all().get();
    }
  }

  /** What a disk in memory holds is gone with the run, and may be the only evidence. */
  private void keepDisks(Place place, ProcessCluster cluster) {
    for (int id : cluster.ids()) {
      Shell.run("cp -r " + place.disk(id) + " " + options.home().resolve("kept-" + id));
    }
  }

  private void breakThings(Random random, Operator operator)
      throws InterruptedException, IOException {
    long end = System.nanoTime() + options.faults().toNanos();
    int steps = 0;
    while (System.nanoTime() < end) {
      Thread.sleep(300 + random.nextInt(5_000));
      long beganNanos = System.nanoTime();
      boolean isOperated =
          !options.actions().isEmpty() && (steps + 1) % options.operatorEvery() == 0;
      int killsBefore = faults.kills();
      if (isOperated) {
        operator.act();
      } else {
        faults.step();
      }
      if (isOperated || faults.kills() > killsBefore) {
        leaderAcks.onCrashSince(beganNanos);
      }
      if (++steps % CALM_EVERY == 0) {
        faults.mendAll();
        tell("calm");
        standby.ifPresent(StandbyCluster::crash);
        awaitProgress("in a calm");
        standby
            .flatMap(mirror -> mirror.catchUp(partitions))
            .ifPresent(what -> history.found(Kind.NO_PROGRESS, "in a calm, " + what));
      }
    }
  }

  private static String millisSince(long startNanos) {
    return (System.nanoTime() - startNanos) / 1_000_000 + " ms";
  }

  /** With nothing broken, each partition takes records and each group reads on, before long. */
  private void awaitProgress(String when) {
    Map<TopicPartition, Long> before =
        partitions.stream().collect(Collectors.toMap(p -> p, history::acknowledgements));
    long start = System.nanoTime();
    boolean went =
        await(
            PROGRESS_SECONDS,
            () -> partitions.stream().allMatch(p -> history.acknowledgements(p) > before.get(p)));
    if (!went) {
      List<TopicPartition> stuck =
          partitions.stream().filter(p -> history.acknowledgements(p) <= before.get(p)).toList();
      history.found(Kind.NO_PROGRESS, when + ", nothing is acknowledged at " + stuck);
      tell("NO PROGRESS at " + stuck);
    }
    tell("all partitions take records after " + millisSince(start));
    for (int group = 0; group < options.groups(); group++) {
      awaitReading(when, "group-" + group);
    }
    awaitTransactions(when);
    awaitStreams(when);
    secure.ifPresent(clients -> awaitShareGroup(when, clients.shareGroup()));
    tell("all go on after " + millisSince(start));
  }

  private void awaitReading(String when, String group) {
    Map<TopicPartition, Long> before =
        partitions.stream().collect(Collectors.toMap(p -> p, p -> history.deliveries(group, p)));
    boolean went =
        await(
            PROGRESS_SECONDS,
            () -> partitions.stream().allMatch(p -> history.deliveries(group, p) > before.get(p)));
    if (!went) {
      List<TopicPartition> stuck =
          partitions.stream().filter(p -> history.deliveries(group, p) <= before.get(p)).toList();
      history.found(Kind.NO_PROGRESS, when + ", " + group + " reads nothing of " + stuck);
      tell("NO PROGRESS of " + group + " at " + stuck);
    }
  }

  /** Transactions are committed, and records copied in some. */
  private void awaitTransactions(String when) {
    long committed = transactions.committed();
    long copied = transactions.copied();
    if (!await(
        PROGRESS_SECONDS,
        () -> transactions.committed() > committed && transactions.copied() > copied)) {
      history.found(Kind.NO_PROGRESS, when + ", no more transactions: " + transactions.told());
      tell("NO PROGRESS of transactions");
    }
  }

  private void awaitStreams(String when) {
    long copied = streams.copied();
    long processed = streams.processed();
    if (!await(
        PROGRESS_SECONDS, () -> streams.copied() > copied && streams.processed() > processed)) {
      history.found(Kind.NO_PROGRESS, when + ", a stream is stuck: " + streams.told());
    }
  }

  private void awaitShareGroup(String when, ShareClients group) {
    int before = group.confirmations();
    if (!await(PROGRESS_SECONDS, () -> group.confirmations() > before)) {
      history.found(Kind.NO_PROGRESS, when + ", the share group is stuck: " + group.summary());
    }
  }

  /** The changelog was compacted and has expired, and each partition is read once more. */
  private void finish(ChangelogClients changelog) {
    int enough = changelog.scans() + ChangelogClients.PARTITIONS.size();
    if (!await(PROGRESS_SECONDS, () -> changelog.scans() >= enough && changelog.wasCleaned())) {
      history.found(Kind.NO_PROGRESS, "in the end, " + changelog.told());
    }
    changelog.stop();
  }

  /** All replicas come in sync again. */
  private void awaitTogether(Replicas replicas) {
    if (!await(TOGETHER_SECONDS, replicas::areTogether)) {
      history.found(Kind.NO_PROGRESS, "in the end out of sync: " + replicas.apart());
    }
  }

  private void awaitAllDelivered() {
    for (int group = 0; group < options.groups(); group++) {
      String name = "group-" + group;
      // More may be there than was acknowledged; that shows when it is read in the end.
      await(
          PROGRESS_SECONDS,
          () ->
              partitions.stream()
                  .allMatch(p -> history.deliveries(name, p) >= history.acknowledgements(p)));
    }
    await(5, () -> false);
  }

  private long compareReplicas(
      ProcessCluster cluster,
      Map<TopicPartition, List<Integer>> holders,
      Map<TopicPartition, ReplicaFiles.Required> required) {
    return uncompacted.stream()
        .mapToLong(
            partition -> {
              Map<Integer, Path> directories = new TreeMap<>();
              holders.get(partition).forEach(id -> directories.put(id, cluster.dataOf(id)));
              return ReplicaFiles.compare(partition, required.get(partition), directories, history);
            })
        .sum();
  }
}
