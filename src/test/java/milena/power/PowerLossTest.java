package milena.power;

import static org.junit.Assert.assertEquals;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import milena.backup.cli.BackupStory;
import milena.broker.partition.GroupCommitStory;
import milena.broker.raft.VoterStory;
import milena.cli.NodeStory;
import milena.log.CompactionStory;
import milena.log.LogStory;
import milena.log.MarkerStory;
import milena.log.SetAsideStory;
import milena.log.TieredStory;
import milena.log.disk.DurableFiles;
import milena.power.Outage.Loss;
import milena.testing.Cases;
import milena.testing.SeedRule;
import milena.testing.Slow;
import milena.tiering.store.DirectoryStory;
import org.junit.AfterClass;
import org.junit.BeforeClass;
import org.junit.ClassRule;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.junit.runner.RunWith;
import org.scalatestplus.junit.JUnitSuite;
import org.slf4j.LoggerFactory;

/**
 * Promises outlast a loss of power at any step, and each force in the product is needed for that.
 */
@RunWith(WatchedClasses.class)
public class PowerLossTest extends JUnitSuite {
  private static final int EFFORT = Boolean.getBoolean("long") ? 20 : 1;
  private static final Story RETENTION = LogStory::withRetention;
  private static final Story COMPACTION = LogStory::withCompaction;
  private static final Story OLD_VALUE = CompactionStory::ofAnOldValue;
  private static final Story COMPACTED_COPY = CompactionStory::ofACopy;
  private static final Story FORMER_LEADER = LogStory::ofAFormerLeader;
  private static final Story JOURNALED = LogStory::withJournal;
  private static final Story DELETED = LogStory::ofADeletedTopic;
  private static final Story COMMITTED = GroupCommitStory::run;
  private static final Story COPY = LogStory::ofACopy;
  private static final Story TIERED = TieredStory::run;
  private static final Story SET_ASIDE = SetAsideStory::run;
  private static final Story MARKERS = MarkerStory::run;
  private static final Story ALONE = VoterStory::alone;
  private static final Story LEADING = VoterStory::leading;
  private static final Story FOLLOWING = VoterStory::following;
  private static final Story SERVED = NodeStory::served;
  private static final Story IMPORTED = NodeStory::imported;
  private static final Story STORED = DirectoryStory::run;
  private static final Story BACKED_UP = BackupStory::run;

  /**
   * How many rounds through the stories, and how many outages in each, a force gets to show its
   * use.
   */
  private static final int ROUNDS = 60;

  private static final int TRIES = 15;

  private static final Map<List<Object>, List<Disk.Step>> RECORDED = new HashMap<>();
  private static final Map<Logger, Level> LEVELS = new HashMap<>();

  @ClassRule public static final TemporaryFolder FOLDER = new TemporaryFolder();
  @Rule public final SeedRule seeds = new SeedRule();

  /** Each outage would tell of its recovery. */
  @BeforeClass
  public static void silence() {
    for (String name : List.of("milena", "org.apache.ratis")) {
      Logger logger = (Logger) LoggerFactory.getLogger(name);
      LEVELS.put(logger, logger.getLevel());
      logger.setLevel(Level.OFF);
    }
  }

  @AfterClass
  public static void restore() {
    LEVELS.forEach(Logger::setLevel);
    RECORDED.clear();
  }

  @Test
  public void aLogKeepsWhatWasFlushed() throws Exception {
    for (int i = 0; i < Cases.of(3 * EFFORT); i++) {
      check(steps(RETENTION, seeds.seed() + i), 120);
      check(steps(COMPACTION, seeds.seed() + i), 120);
      check(steps(FORMER_LEADER, seeds.seed() + i), 40);
    }
    check(steps(COPY, 0), 50);
  }

  @Test
  public void aCompactionLosesNoValueAndBringsNoDeletedOneBack() throws Exception {
    check(steps(OLD_VALUE, 0), 10);
    check(steps(COMPACTED_COPY, 0), 10);
    for (int i = 0; i < Cases.of(2 * EFFORT); i++) {
      check(steps(CompactionStory::plain, seeds.seed() + i), 80);
      check(steps(CompactionStory::encrypted, seeds.seed() + i), 80);
    }
  }

  @Test
  public void deletedRecordsDoNotReturnWhileAFollowerStartsOver() throws Exception {
    Random random = seeds.random();
    for (int i = 0; i < Cases.of(4 * EFFORT); i++) {
      check(steps(LogStory::ofALaggingFollower, random.nextLong()), 60);
    }
  }

  @Test
  public void theJournalKeepsWhatWasCommittedAndNothingThatWasTruncated() throws Exception {
    for (int i = 0; i < Cases.of(2 * EFFORT); i++) {
      check(steps(JOURNALED, seeds.seed() + i), 120);
    }
    check(steps(DELETED, 0), 40);
    check(steps(COMMITTED, 0), 60);
  }

  @Test
  public void withFsyncTruncatedRecordsDoNotReturnEvenIfTheyWereUnflushed() throws Exception {
    check(steps(LogStory::ofAnUnflushedTail, 0), 100);
  }

  @Test
  public void aTieredLogKeepsItsStartEpochsAndProducers() throws Exception {
    check(steps(TIERED, 0), 200 * EFFORT);
  }

  @Test
  public void markerFilesDoNotGoBackInTime() throws Exception {
    check(steps(MARKERS, 0), 10 * EFFORT);
  }

  @Test
  public void recordsThatWereSetAsideStay() throws Exception {
    check(steps(SET_ASIDE, 0), 20 * EFFORT);
  }

  @Test
  @Category(Slow.class)
  public void aVoterKeepsEntriesAndVotes() throws Exception {
    check(steps(ALONE, 0), 15 * EFFORT);
    check(steps(LEADING, 0), 5 * EFFORT);
    check(steps(FOLLOWING, 0), 40 * EFFORT);
  }

  @Test
  @Category(Slow.class)
  public void aNodeAndTheCommandsKeepWhatTheyAcknowledged() throws Exception {
    check(steps(SERVED, 0), 60 * EFFORT);
    check(steps(IMPORTED, 0), 40 * EFFORT);
  }

  @Test
  @Category(Slow.class)
  public void aRepeatedBackupLeavesAWholeOne() throws Exception {
    check(steps(BACKED_UP, 0), 200 * EFFORT);
  }

  @Test
  public void aDirectoryKeepsItsObjectsWhole() throws Exception {
    check(steps(STORED, 0), 60 * EFFORT);
  }

  /** If this fails, give the force a story in which it matters, or take it out. */
  @Test
  @Category(Slow.class)
  public void aPromiseBreaksWithoutAnyOneForce() throws Exception {
    String name = DurableFiles.class.getName().replace('.', '/') + ".class";
    Path file = Path.of(DurableFiles.class.getResource("/" + name).toURI());
    Set<String> unproven = ForceCalls.in(file.getParent().getParent().getParent().getParent());
    for (int round = 1; round <= ROUNDS && !unproven.isEmpty(); round++) {
      for (Story story : List.of(FORMER_LEADER, RETENTION, COMPACTION, COPY, JOURNALED, DELETED)) {
        prove(unproven, steps(story, round), round);
      }
      for (Story story :
          List.of(
              TIERED,
              SET_ASIDE,
              MARKERS,
              IMPORTED,
              LEADING,
              FOLLOWING,
              SERVED,
              STORED,
              BACKED_UP,
              COMMITTED,
              ALONE,
              OLD_VALUE,
              COMPACTED_COPY)) {
        prove(unproven, steps(story, 0), round);
      }
    }
    assertEquals("lines whose force no promise needs", Set.of(), unproven);
  }

  private static List<Disk.Step> steps(Story story, long seed) throws Exception {
    List<Object> key = List.of(story, seed);
    if (!RECORDED.containsKey(key)) {
      RECORDED.put(key, Disk.record(story, seed, FOLDER.newFolder().toPath()));
    }
    return RECORDED.get(key);
  }

  /** Loses all after each new promise, and then some at steps that chance picks. */
  private void check(List<Disk.Step> steps, int count) throws IOException {
    Path scratch = FOLDER.newFolder().toPath();
    Random random = seeds.random();
    List<Outage> outages = new ArrayList<>();
    for (int step : newPromises(steps)) {
      outages.add(new Outage(steps, step, "", Loss.ALL, random));
    }
    List<Loss> losses = List.of(Loss.BYTES, Loss.NAMES, Loss.ANY, Loss.ANY);
    for (int i = 0; i < Cases.of(count); i++) {
      outages.add(new Outage(steps, random.nextInt(steps.size()), "", losses.get(i % 4), random));
    }
    Set<Object> seen = new HashSet<>();
    for (Outage outage : outages) {
      if (seen.add(outage.fingerprint())) {
        outage.check(scratch);
      }
    }
  }

  private static void prove(Set<String> unproven, List<Disk.Step> steps, long seed)
      throws IOException {
    Path scratch = FOLDER.newFolder().toPath();
    for (String line : List.copyOf(unproven)) {
      if (breaksWithout(line, steps, new Random(seed), scratch)) {
        unproven.remove(line);
      }
    }
  }

  /** Tries outages soon after the line's forces, and after new promises. */
  private static boolean breaksWithout(
      String line, List<Disk.Step> steps, Random random, Path scratch) throws IOException {
    int[] forces =
        IntStream.range(0, steps.size())
            .filter(i -> steps.get(i).forcedBy().contains(line))
            .toArray();
    int[] promises = newPromises(steps);
    Set<Object> seen = new HashSet<>();
    for (int i = 0; forces.length > 0 && i < 20 * TRIES && seen.size() < TRIES; i++) {
      int soonAfter =
          forces[random.nextInt(forces.length)] + random.nextInt(1 + random.nextInt(40));
      int step = random.nextBoolean() ? soonAfter : promises[random.nextInt(promises.length)];
      Loss loss = List.of(Loss.IGNORED, Loss.ALL, Loss.IGNORED, Loss.ANY).get(i % 4);
      Outage outage = new Outage(steps, Math.min(step, steps.size() - 1), line, loss, random);
      if (outage.missesIgnored() && seen.add(outage.fingerprint())) {
        try {
          outage.check(scratch);
        } catch (AssertionError broken) {
          return true;
        }
      }
    }
    return false;
  }

  private static int[] newPromises(List<Disk.Step> steps) {
    return IntStream.range(1, steps.size())
        .filter(i -> steps.get(i).promise() != steps.get(i - 1).promise())
        .toArray();
  }
}
