package milena.it.mirror;

import static milena.it.mirror.MirrorCommandsIT.assertFails;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.encryption.runtime.TestKeys;
import milena.it.fixture.Await;
import milena.it.fixture.BrokerRule;
import milena.it.fixture.Read;
import milena.testing.Slow;
import milena.testkit.MilenaCluster;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.BeforeClass;
import org.junit.ClassRule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.scalatestplus.junit.JUnitSuite;

/** No step of a move reports success while the clusters differ, and a standby outlives mistakes. */
@Category(Slow.class)
public class MirrorComparisonIT extends JUnitSuite {
  @ClassRule public static final MirrorClusters CLUSTERS = new MirrorClusters();

  private static MirrorSide from;
  private static MirrorSide to;

  @BeforeClass
  public static void startClusters() throws Exception {
    Path keys = Files.write(CLUSTERS.newFile().toPath(), List.of("cards = " + TestKeys.base64(2)));
    from =
        CLUSTERS.side(
            CLUSTERS
                .milena(
                    node(keys)
                        .config("offset.metadata.max.bytes", "8000")
                        .config("log.cleaner.backoff.ms", "100"))
                .bootstrapServers());
    to = CLUSTERS.side(CLUSTERS.autoCreating(node(keys)).bootstrapServers());
  }

  private static MilenaCluster.Builder node(Path keys) {
    return MilenaCluster.builder().nodes(1).config("milena.encryption.key-file", keys.toString());
  }

  /** Mirrors a new topic with 100 records, from a source of the same name. */
  private static TopicPartition mirrored(
      String name, Map<String, String> settings, String... options) throws Exception {
    TopicPartition at = from.createTopic(name, 1, settings);
    from.produce(at, 0, 100);
    CLUSTERS.startMirror(name, from, to, options);
    to.awaitSameAs(from, at);
    return at;
  }

  private static void awaitDifference(String source, String text) {
    Await.until("verify says: " + text, () -> to.mirror("verify", source).output().contains(text));
  }

  @Test
  public void aClientCreatesOnlyWhatTheSourceLacks() throws Exception {
    TopicPartition at = mirrored("auto", Map.of());
    to.mirror("pause", "auto").succeeded();
    to.admin().deleteTopics(List.of("auto")).all().get();
    Await.until("the mirror is gone", () -> !to.has(at));
    try (var consumer = to.consumer("allow.auto.create.topics", "true")) {
      assertEquals(List.of(), consumer.partitionsFor("auto"));
      Await.until("another topic is created", () -> !consumer.partitionsFor("auto-own").isEmpty());
    }
    to.mirror("resume", "auto").succeeded();
    to.awaitSameAs(from, at);

    from.createTopic("auto-own", 1, Map.of());
    assertFails(
        1,
        "already exists in this cluster: auto-own",
        to.mirror("promote", "auto", "--all", "--timeout", "8s"));
    assertFalse(
        to.mirror("promote", "auto", "--all", "--force")
            .succeeded()
            .contains("Nothing is missing"));
    assertFails(1, "auto-own", to.mirror("end", "auto"));
  }

  @Test
  public void aTrialOfAGroupIsNoticedAndCanBeUndone() throws Exception {
    TopicPartition at = mirrored("trial", Map.of());
    to.commit("tried", at, 30);
    from.commit("tried", at, 80);
    awaitDifference("trial", "offset 80 at the source, but 30 here");
    assertEquals(1, to.mirror("verify", "trial").exitCode());
    to.awaitDescribed("trial", "used in both clusters");
    MirrorCommandsIT.run(to, "groups", "delete", "tried", "--yes").succeeded();
    to.mirror("wait", "trial", "--group", "tried").succeeded();
    assertEquals(80, to.committed("tried", at));

    from.admin().deleteConsumerGroups(List.of("tried")).all().get();
    Await.until("the copy is removed", () -> to.committed("tried", at) == -1);
  }

  @Test
  public void aDrillEndsWithAdoption() throws Exception {
    TopicPartition own = from.createTopic("drill-own", 1, Map.of());
    to.produce(to.createTopic(own.topic(), 1, Map.of()), 0, 1);
    TopicPartition at = mirrored("drill", Map.of(), "--except", own.topic());
    from.commit("drilled", at, 10);
    to.commit("drilled", at, 90);
    to.mirror("promote", "drill", "--all", "--force").succeeded();
    to.admin().deleteRecords(Map.of(at, RecordsToDelete.beforeOffset(5))).all().get();
    to.mirror("adopt", "drill", "--topics", "drill.*").succeeded();
    assertFails(1, "--except", to.mirror("recopy", "drill", "--topics", own.topic(), "--yes"));
    TopicPartition later = from.createTopic("drill-later", 1, Map.of());
    from.produce(later, 0, 5);
    to.awaitSameAs(from, later);
    Await.until("all is verified", () -> to.mirror("verify", "drill", "--records").exitCode() == 0);
    assertEquals(90, to.committed("drilled", at));
    to.mirror("verify", "drill").printed("deleted here: drill-0 (offsets 0-4)");
    from.commit("early", at, 2);
    assertFails(
        1,
        "the mirror starts at 5",
        to.mirror("wait", "drill", "--group", "early", "--timeout", "1s"));
    assertFails(1, "early in drill-0", to.mirror("promote", "drill", "--all", "--timeout", "8s"));
  }

  @Test
  public void noGroupIsMovedToATopicThatADrillLeftPromoted() throws Exception {
    TopicPartition at = mirrored("undrilled", Map.of(), "--groups", "undrilled.*");
    to.mirror("promote", "undrilled", "--all", "--force").succeeded();
    from.produce(at, 100, 500);
    from.commit("undrilled-fast", at, 500);
    from.commit("undrilled-slow", at, 99);
    from.admin().alterShareGroupOffsets("undrilled-share", Map.of(at, 500L)).all().get();
    for (String group : List.of("undrilled-fast", "undrilled-slow", "undrilled-share")) {
      assertFails(
          1,
          "past the promotion offset of undrilled-0 (offsets 100-499)",
          to.mirror("wait", "undrilled", "--group", group, "--timeout", "2s"));
    }

    // The source's start lies inside the last copied batch.
    from.admin().deleteRecords(Map.of(at, RecordsToDelete.beforeOffset(99))).all().get();
    to.mirror("adopt", "undrilled", "--topics", "undrilled").succeeded();
    to.mirror("wait", "undrilled", "--group", "undrilled-fast").succeeded();
    assertEquals(500, to.committed("undrilled-fast", at));
    to.mirror("promote", "undrilled", "--all").succeeded();

    // The group has no offset in the new partition, which first only the source has.
    String[] wait = {"wait", "undrilled", "--group", "undrilled-fast", "--timeout", "5s"};
    var twoPartitions = Map.of("undrilled", NewPartitions.increaseTo(2));
    from.admin().createPartitions(twoPartitions).all().get();
    from.produce(new TopicPartition("undrilled", 1), 0, 30);
    assertFails(1, "undrilled-1: pending: the topic was promoted without", to.mirror(wait));
    to.admin().createPartitions(twoPartitions).all().get();
    assertFails(1, "past the promotion offset of undrilled-1", to.mirror(wait));
    to.mirror("end", "undrilled", "--yes").succeeded();
  }

  @Test
  public void aGroupIsNotMovedPastRecordsThatWereDeletedHere() throws Exception {
    TopicPartition at = mirrored("both", Map.of("cleanup.policy", "compact,delete"));
    from.commit("behind", at, 10);
    to.mirror("promote", "both", "--all").printed("Nothing is missing");
    to.admin().deleteRecords(Map.of(at, RecordsToDelete.beforeOffset(50))).all().get();

    assertFails(
        1,
        "the mirror starts at 50",
        to.mirror("wait", "both", "--group", "behind", "--timeout", "1s"));
    assertFails(1, "behind in both-0", to.mirror("end", "both"));
    to.commit("behind", at, 10);
    assertFails(1, "behind in both-0", to.mirror("end", "both"));
    from.admin().deleteConsumerGroups(List.of("behind")).all().get();
    assertFails(
        1,
        "the mirror starts at 50",
        to.mirror("wait", "both", "--group", "behind", "--timeout", "1s"));
    assertFails(1, "behind in both-0", to.mirror("end", "both"));
    to.commit("behind", at, 60);
    to.mirror("verify", "both").printed("deleted here: both-0 (offsets 0-49)");
    to.mirror("end", "both").succeeded();

    // A later source of that name is not held up by a topic that it doesn't select.
    from.produce(at, 100, 101);
    to.mirror("start", "both", "--topics", "nothing").succeeded();
    assertFails(1, "complete: no topic was compared", to.mirror("end", "both"));
    assertFalse(to.mirror("end", "both", "--yes").succeeded().contains("both-0"));
  }

  @Test
  public void markersAndAbortedRecordsAreNothingToConsume() throws Exception {
    TopicPartition at = from.createTopic("marked", 1, Map.of());
    try (var producer = from.producer("transactional.id", "marked")) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(at.topic(), "key", "value"));
      producer.commitTransaction();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(at.topic(), "key", "aborted")).get();
      producer.abortTransaction();
    }
    from.commit("finished", at, 1);
    CLUSTERS.startMirror("marked", from, to);
    to.mirror("promote", "marked", "--all").succeeded();
    to.admin().deleteRecords(Map.of(at, RecordsToDelete.beforeOffset(4))).all().get();

    try (var producer = from.producer("transactional.id", "marked")) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>(at.topic(), "key", "late")).get();
      awaitHealthWarning(true);
      producer.abortTransaction();
    }
    awaitHealthWarning(false);

    to.mirror("wait", "marked", "--group", "finished").succeeded();
    to.mirror("end", "marked").succeeded();
  }

  private static void awaitHealthWarning(boolean isShown) {
    Await.until(
        "health warns of late records: " + isShown,
        () ->
            to.mirror("describe", "marked").output().contains("past the promotion offset")
                == isShown);
  }

  @Test
  public void compactionAtTheSourceIsNoLateStart() throws Exception {
    TopicPartition at =
        from.createTopic(
            "cleaned",
            1,
            Map.of(
                "cleanup.policy",
                "compact",
                "segment.ms",
                "100",
                "min.cleanable.dirty.ratio",
                "0.01"));
    try (var producer = from.producer()) {
      Await.until(
          "the first record is compacted",
          () -> {
            producer.send(new ProducerRecord<>(at.topic(), "key", "value")).get();
            return !from.records(at).get(0).startsWith("0 ");
          });
    }
    from.commit("rereader", at, 0);
    CLUSTERS.startMirror("cleaned", from, to);

    to.mirror("wait", "cleaned", "--group", "rereader").succeeded();
    to.mirror("promote", "cleaned", "--all").printed("Nothing is missing");
    to.mirror("end", "cleaned").succeeded();
  }

  @Test
  public void aPausedStandbyNotesWhatTheSourceRemovedMeanwhile() throws Exception {
    TopicPartition plain = from.createTopic("late-plain", 1, Map.of());
    from.produce(plain, 0, 10);
    TopicPartition at =
        mirrored(
            "late",
            Map.of(
                "cleanup.policy",
                "compact",
                "delete.retention.ms",
                "500",
                "segment.ms",
                "100",
                "min.cleanable.dirty.ratio",
                "0.01"));
    to.awaitEnd(plain, 10);
    to.mirror("pause", "late").succeeded();
    to.awaitDescribed("late", "paused. Run");
    from.produce(plain, 10, 50);
    from.admin().deleteRecords(Map.of(plain, RecordsToDelete.beforeOffset(40))).all().get();
    try (var producer = from.producer()) {
      producer.send(new ProducerRecord<>("late", "7", null)).get();
      Await.until(
          "the tombstone is gone",
          () -> {
            producer.send(new ProducerRecord<>("late", "other", "value")).get();
            return from.records(at).stream().noneMatch(record -> record.contains(" 7="));
          });
    }
    assertEquals(100, to.end(at));
    to.mirror("resume", "late").succeeded();
    awaitDifference("late", "deletions may be missing in late:");
    awaitDifference("late", "deleted records of late-plain before they were copied");
    assertEquals("its records confirm it", 1, to.mirror("verify", "late").exitCode());
  }

  @Test
  public void aLateCopyOfCompactedRecordsIsComparedAndCleared() throws Exception {
    TopicPartition at =
        mirrored(
            "dense",
            Map.of(
                "cleanup.policy",
                "compact",
                "delete.retention.ms",
                "1",
                "segment.ms",
                "100",
                "min.cleanable.dirty.ratio",
                "0.01"));
    to.mirror("pause", "dense").succeeded();
    to.awaitDescribed("dense", "paused. Run");
    try (var producer = from.producer()) {
      Await.until(
          "a value that was not copied is replaced",
          () -> {
            producer.send(new ProducerRecord<>("dense", "7", "new")).get();
            return from.records(at).stream().noneMatch(record -> record.startsWith("100 "));
          });
    }
    to.mirror("resume", "dense").succeeded();
    to.awaitDescribed("dense", "deletions may be missing");

    to.mirror("verify", "dense").succeeded();

    Await.until(
        "the warning clears", () -> !to.mirror("describe", "dense").output().contains("deletions"));
    remove("dense");
  }

  @Test
  public void exceptExcusesAMirrorOnlyAfterTheSourceHasDeletedItsTopic() throws Exception {
    TopicPartition gone = from.createTopic("apart-gone", 1, Map.of());
    from.produce(gone, 0, 5);
    TopicPartition at = mirrored("apart", Map.of());
    to.awaitSameAs(from, gone);
    from.admin().deleteTopics(List.of(gone.topic())).all().get();
    awaitDifference("apart", "has deleted or hides apart-gone");

    to.mirror("start", "apart", "--topics", "apart.*", "--except", "apart.*")
        .printed("stay mirrors until you promote or delete them: apart, apart-gone");
    from.produce(at, 100, 101);
    to.mirror("promote", "apart", "--all").printed("because of --except: apart-gone.");
    assertEquals(101, to.end(at));
    assertEquals(5, to.end(gone));

    from.commit("apart", at, 60);
    TopicPartition recreated = from.createTopic(gone.topic(), 1, Map.of());
    from.produce(recreated, 0, 9);
    from.commit("apart", recreated, 3);
    to.mirror("wait", "apart", "--group", "apart").succeeded();
    assertEquals(60, to.committed("apart", at));
    assertEquals(-1, to.committed("apart", gone));
    to.mirror("end", "apart").succeeded();
  }

  /** A cluster has at most 16 sources. */
  private static void remove(String source) {
    to.mirror("promote", source, "--all", "--force").succeeded();
    to.mirror("end", source, "--yes").succeeded();
  }

  @Test
  public void deletionsAreFollowedAfterTheirDelay() throws Exception {
    TopicPartition at = mirrored("delay", Map.of(), "--deletion-delay", "1h");
    from.admin().deleteRecords(Map.of(at, RecordsToDelete.beforeOffset(100))).all().get();
    from.produce(at, 100, 101);
    to.awaitEnd(at, 101);
    assertEquals(101, to.records(at).size());
    MirrorCommandsIT.run(
            from,
            "configs",
            "set",
            "topic",
            "delay",
            "retention.ms=3600000",
            "cleanup.policy=compact,delete")
        .succeeded();
    to.awaitDescribed("delay", "shortened the retention");
    assertEquals("delete", to.setting("delay", "cleanup.policy"));
    assertEquals("604800000", to.setting("delay", "retention.ms"));
    assertFails(1, "last copy", to.mirror("start", "delay", "--topics", "delay"));
    CLUSTERS.startMirror(
        "delay", from, to, "--deletion-delay", "1s", "--yes", "--accept-retention");
    Await.until(
        "the setting is copied", () -> to.setting("delay", "retention.ms").equals("3600000"));
    to.awaitSameAs(from, at);
  }

  @Test
  public void aSourceWithoutAnyOfItsTopicsChangesNothing() throws Exception {
    TopicPartition at = mirrored("rebuilt", Map.of());
    from.commit("kept", at, 30);
    Await.until("the offset is copied", () -> to.committed("kept", at) == 30);
    from.admin().deleteTopics(List.of("rebuilt")).all().get();
    Await.until("the topic is gone", () -> !from.has(at));
    from.createTopic("rebuilt", 1, Map.of());
    from.produce(at, 0, 80);
    from.commit("kept", at, 80);
    to.awaitDescribed("rebuilt", "this cluster has the last copy");
    assertEquals(1, to.mirror("wait", "rebuilt", "--group", "kept", "--timeout", "1s").exitCode());
    assertEquals(30, to.committed("kept", at));
    assertEquals(100, to.records(at).size());
  }

  @Test
  public void aKeyIsCopiedAndOtherSettingsAreListed() throws Exception {
    mirrored("cards", Map.of("milena.encryption.key", "cards", "segment.ms", "987654"));
    assertEquals("cards", to.setting("cards", "milena.encryption.key"));
    awaitDifference("cards", "segment.ms is '987654' at the source");
    mirrored("clear", Map.of("milena.encryption.key", "cards"), "--set", "milena.encryption.key=");
    assertEquals("", to.setting("clear", "milena.encryption.key"));
    assertFails(
        1, "needs an authorizer", to.mirror("start", "cards", "--topics", "cards", "--acls"));
  }

  @Test
  public void anOffsetThatCannotBeCopiedConcernsOnlyItsTopic() throws Exception {
    TopicPartition at = mirrored("meta", Map.of());
    from.admin()
        .alterConsumerGroupOffsets("wordy", Map.of(at, new OffsetAndMetadata(1, "x".repeat(6000))))
        .all()
        .get();
    to.awaitEnd(from.createTopic("meta-other", 1, Map.of()), 0);
    awaitDifference("meta", "raise offset.metadata.max.bytes");
    to.mirror("promote", "meta", "--topics", "meta-other").printed("Nothing is missing");
  }

  @Test
  public void aShareGroupMovesWithItsStartOffsetAndConfigs() throws Exception {
    TopicPartition at = mirrored("jobs", Map.of(), "--groups", "workers|others|unborn");
    from.admin().alterShareGroupOffsets("workers", Map.of(at, 10L)).all().get();
    MirrorCommandsIT.run(
            from, "configs", "set", "group", "workers", "share.auto.offset.reset=earliest")
        .succeeded();
    Await.until("the start offset is copied", () -> shareStart("workers", at) == 10);
    awaitDifference("jobs", "configs only at the source: workers");
    // A group of other topics is no part of this move.
    TopicPartition other = from.createTopic("other-jobs", 1, Map.of());
    from.admin()
        .alterConsumerGroupOffsets("others", Map.of(other, new OffsetAndMetadata(0)))
        .all()
        .get();
    MirrorCommandsIT.run(
            from, "configs", "set", "group", "others", "consumer.session.timeout.ms=50000")
        .succeeded();
    MirrorCommandsIT.run(
            from, "configs", "set", "group", "unborn", "share.auto.offset.reset=earliest")
        .succeeded();
    awaitDifference("jobs", "configs only at the source: unborn, workers");
    to.mirror("wait", "jobs", "--group", "unborn").printed("configs are set here");
    to.mirror("wait", "jobs", "--group", "workers").printed("are copied");
    Await.until("all is verified", () -> to.mirror("verify", "jobs").exitCode() == 0);
    from.admin().alterShareGroupOffsets("workers", Map.of(at, 5L)).all().get();
    Await.until("a reset is copied", () -> shareStart("workers", at) == 5);
    assertFalse(to.mirror("describe", "jobs").succeeded().contains("have moved"));
    try (var worker =
        new KafkaShareConsumer<>(
            BrokerRule.config(to.bootstrapServers(), "group.id", "workers"),
            new StringDeserializer(),
            new StringDeserializer())) {
      worker.subscribe(List.of("jobs"));
      Await.until(
          "the group has moved",
          () -> {
            worker.poll(Duration.ofMillis(100));
            return shareStart("workers", at) == 100;
          });
    }
    assertFails(
        1,
        "offset 5 at the source, but 100 here",
        to.mirror("wait", "jobs", "--group", "workers", "--timeout", "2s"));
    assertEquals(100, shareStart("workers", at));
    assertFails(1, "workers at 100 of jobs-0", to.mirror("recopy", "jobs", "--topics", "jobs"));
    to.mirror("describe", "jobs").printed("Groups that have moved: workers");
    assertFalse(
        to.mirror("promote", "jobs", "--all", "--force").succeeded().contains("cannot check"));
  }

  private static long shareStart(String group, TopicPartition at) throws Exception {
    var start =
        to.admin()
            .listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
            .partitionsToOffsetInfo(group)
            .get()
            .get(at);
    return start == null ? -1 : start.startOffset();
  }

  @Test
  public void aRecopyKeepsCommittedOffsetsAndSetsTheRecordsAside() throws Exception {
    TopicPartition at = mirrored("again", Map.of(), "--set", "segment.ms=777777");
    from.commit("moved", at, 10);
    to.mirror("wait", "again", "--group", "moved").succeeded();
    to.commit("moved", at, 90);
    assertFails(
        1, "again: its records are set aside", to.mirror("recopy", "again", "--topics", "again"));
    to.mirror("recopy", "again", "--topics", "again", "--yes").printed("offsets are kept");
    assertEquals(90, to.committed("moved", at));
    to.awaitSameAs(from, at);
    assertEquals("777777", to.setting("again", "segment.ms"));
    to.mirror("verify", "again", "--records").printed("earlier records of again are set aside");
    try (var moved = to.consumer("group.id", "moved", "group.protocol", "consumer")) {
      moved.subscribe(List.of("again"));
      assertEquals(90, Read.exactly(10, moved).get(0).offset());
    }
  }

  @Test
  public void aRecopyOfARecreatedTopicCanBeUndone() throws Exception {
    TopicPartition at = mirrored("reborn", Map.of());
    to.commit("reader", at, 90);
    String oldId =
        to.admin()
            .describeTopics(List.of("reborn"))
            .allTopicNames()
            .get()
            .get("reborn")
            .topicId()
            .toString();

    from.admin().deleteTopics(List.of("reborn")).all().get();
    Await.until("the topic is gone", () -> !from.has(at));
    from.produce(from.createTopic("reborn", 1, Map.of()), 500, 505);
    to.mirror("recopy", "reborn", "--topics", "reborn", "--yes").printed(oldId);
    to.awaitSameAs(from, at);
    Await.until("the old offset is gone", () -> to.committed("reader", at) == -1);

    to.mirror("pause", "reborn").succeeded();
    MirrorCommandsIT.run(to, "topics", "delete", "reborn", "--yes").succeeded();
    MirrorCommandsIT.run(to, "topics", "undelete", "reborn", "--id=" + oldId).succeeded();
    to.awaitEnd(at, 100);
    assertEquals(100, to.records(at).size());
  }

  @Test
  public void aConsumerAheadOfTheCopyWaitsInsteadOfGoingBack() throws Exception {
    TopicPartition at = mirrored("ahead", Map.of());
    to.mirror("pause", "ahead").succeeded();
    from.produce(at, 100, 160);
    try (var consumer = to.consumer("auto.offset.reset", "none")) {
      consumer.assign(List.of(at));
      consumer.partitionsFor(at.topic());
      consumer.seek(at, new OffsetAndMetadata(150, Optional.of(0), ""));
      // This returns once the consumer has validated its position.
      assertEquals(150, consumer.position(at));
      to.mirror("resume", "ahead").succeeded();
      assertEquals(150, Read.exactly(10, consumer).get(0).offset());
    }
  }

  @Test
  public void aForcedPromotionNamesGroupsBeyondTheCopy() throws Exception {
    to.commit("eager", mirrored("beyond", Map.of()), 150);
    to.mirror("promote", "beyond", "--all", "--force").printed("eager at 150 of beyond-0");
    to.mirror("promote", "beyond", "--all", "--force").printed("eager at 150 of beyond-0");
    to.produce(new TopicPartition("beyond", 0), 100, 150);
    assertFalse(to.mirror("promote", "beyond", "--all", "--force").succeeded().contains("eager"));
    to.mirror("end", "beyond", "--yes").succeeded();
  }

  @Test
  public void aShareGroupsResetAfterThePromotionStays() throws Exception {
    TopicPartition at = mirrored("reset", Map.of(), "--groups", "resetters");
    from.admin().alterShareGroupOffsets("resetters", Map.of(at, 10L)).all().get();
    to.mirror("promote", "reset", "--all").printed("Nothing is missing");
    to.admin().alterShareGroupOffsets("resetters", Map.of(at, 100L)).all().get();
    assertTrue(
        to.mirror("verify", "reset").output().contains("start elsewhere than at the source"));
    assertEquals(100, shareStart("resetters", at));
  }

  @Test
  public void aPromotionNeverHidesAShorterRetention() throws Exception {
    mirrored("keep", Map.of(), "--deletion-delay", "1h");
    MirrorCommandsIT.run(from, "configs", "set", "topic", "keep", "cleanup.policy=compact")
        .succeeded();
    awaitDifference("keep", "would delete records");
    assertFails(
        1, "would delete records", to.mirror("promote", "keep", "--all", "--timeout", "8s"));
    to.mirror("promote", "keep", "--all", "--force", "--dry-run")
        .printed("are copied, but see below", "would delete records");
    to.mirror("promote", "keep", "--all", "--force").printed("but see below", "change it now");
  }

  @Test
  public void aDifferentRecordBeforeTheLastBatchStopsTheMirrorOnceVerifyFindsIt() throws Exception {
    TopicPartition at = new TopicPartition("forked", 0);
    long nowMs = System.currentTimeMillis();
    for (MirrorSide side : List.of(from, to)) {
      side.createTopic(at.topic(), 1, Map.of());
      try (var producer = side.producer()) {
        for (String value : List.of("same", side == from ? "theirs" : "ours", "last")) {
          producer.send(new ProducerRecord<>(at.topic(), 0, nowMs, "key", value)).get();
        }
      }
    }
    CLUSTERS.startMirror("forked", from, to);
    to.mirror("adopt", "forked", "--topics", "forked").succeeded();
    to.awaitDescribed("forked", "following");

    assertTrue(
        to.mirror("verify", "forked", "--records")
            .output()
            .contains("different record at offset 1"));

    to.awaitDescribed("forked", "stopped");
    assertFails(1, "different records", to.mirror("promote", "forked", "--all", "--timeout", "8s"));
    to.mirror("promote", "forked", "--all", "--yes").printed("has stopped");
    from.commit("forker", at, 2);
    assertFails(
        1, "has stopped", to.mirror("wait", "forked", "--group", "forker", "--timeout", "1s"));
    assertFails(1, "records differ", to.mirror("adopt", "forked", "--topics", "forked"));
    assertFails(1, "different records", to.mirror("end", "forked"));
    to.mirror("end", "forked", "--yes").succeeded();
  }

  @Test
  public void retentionHereDoesNotHideAProducerThatStillWritesAtTheSource() throws Exception {
    TopicPartition at = mirrored("short", Map.of());
    to.mirror("promote", "short", "--all").succeeded();
    to.produce(at, 100, 300);
    to.admin().deleteRecords(Map.of(at, RecordsToDelete.beforeOffset(300))).all().get();

    from.commit("short", at, 100);
    to.mirror("wait", "short", "--group", "short").succeeded();
    from.produce(at, 100, 130);
    assertFails(1, "past the promotion offset of short-0", to.mirror("end", "short"));
    from.produce(at, 130, 400);
    assertFails(1, "none is left to compare", to.mirror("adopt", "short", "--topics", "short"));
    to.mirror("end", "short", "--yes").succeeded();
  }
}
