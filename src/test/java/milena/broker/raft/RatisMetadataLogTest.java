package milena.broker.raft;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import milena.broker.raft.disk.RaftSegment;
import milena.broker.raft.disk.SnapshotFile;
import milena.metadata.ClusterEvent.ClusterNamed;
import milena.metadata.ClusterEvent.ProducerIdsAllocated;
import milena.metadata.ClusterImage;
import milena.metadata.MetadataEvent;
import milena.metadata.PartitionImage;
import milena.metadata.PartitionImage.Reassignment;
import milena.metadata.TopicEvent.TopicCreated;
import milena.testing.Slow;
import org.apache.kafka.common.Uuid;
import org.junit.After;
import org.junit.Assert;
import org.junit.Rule;
import org.junit.Test;
import org.junit.experimental.categories.Category;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** A single voter on a real disk keeps committed events, however it stops. */
@Category(Slow.class)
public class RatisMetadataLogTest extends JUnitSuite {
  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private final List<RatisMetadataLog> opened = new ArrayList<>();
  private final BlockingQueue<Long> leads = new LinkedBlockingQueue<>();

  private RatisMetadataLog open() throws IOException {
    RatisMetadataLog log =
        RatisMetadataLog.start(
            new RaftSettings(7, List.of(7), folder.getRoot().toPath()),
            RaftRpc.Transport.NOBODY,
            failure -> {});
    opened.add(log);
    leads.clear();
    log.observe(
        new MetadataLog.Observer() {
          @Override
          public void onImage(ClusterImage image) {}

          @Override
          public void onLeaderReady(long term) {
            leads.add(term);
          }

          @Override
          public void onLeadershipLost() {}
        });
    return log;
  }

  @After
  public void closeAll() {
    opened.forEach(RatisMetadataLog::close);
  }

  private long term() throws InterruptedException {
    Long term = leads.poll(30, TimeUnit.SECONDS);
    assertTrue("there is no leader", term != null);
    return term;
  }

  private static void append(MetadataLog log, long term, long first, MetadataEvent... events)
      throws Exception {
    log.append(term, first, List.of(events)).toCompletableFuture().get(30, TimeUnit.SECONDS);
  }

  private static void assertStale(MetadataLog log, long term, long first) {
    ExecutionException failure =
        Assert.assertThrows(
            ExecutionException.class,
            () -> append(log, term, first, new ProducerIdsAllocated(99_000)));
    assertEquals(MetadataLog.StaleWriteException.class, failure.getCause().getClass());
  }

  @Test
  public void aClusterIsFoundedWithMoreThanOneCommitHolds() throws Exception {
    PartitionImage partition =
        new PartitionImage(
            List.of(7),
            List.of(new Uuid(1, 2)),
            List.of(7),
            List.of(),
            7,
            -1,
            3,
            4,
            Reassignment.NONE);
    List<MetadataEvent> events = new ArrayList<>(List.of(new ClusterNamed("one")));
    for (int i = 0; i < 30; i++) {
      events.add(new TopicCreated(new Uuid(3, i), "t" + i, Collections.nCopies(6000, partition)));
    }
    assertFalse(MetadataLog.isOneCommit(events));
    FoundingLog.write(new RaftSettings(7, List.of(7), folder.getRoot().toPath()), events);
    ClusterImage founded = open().image();
    assertEquals(31, founded.lastSequence());
    assertEquals(partition, founded.topic("t29").partition(5999));
  }

  @Test
  public void committedEventsAreInTheImageAndSurviveAnyStop() throws Exception {
    RatisMetadataLog log = open();
    long firstTerm = term();
    append(log, firstTerm, 1, new ClusterNamed("one"), new ProducerIdsAllocated(1000));
    assertEquals(2, log.image().lastSequence());
    assertEquals("a single voter has its own vote", 7, log.votedFor());
    ClusterImage before = log.image();
    log.abandon();

    log = open();
    long secondTerm = term();
    assertTrue(secondTerm > firstTerm);
    assertEquals(before, log.image());
    append(log, secondTerm, 3, new ProducerIdsAllocated(2000));
    before = log.image();
    log.close();
    assertTrue("a clean stop leaves a snapshot", files("sm").findAny().isPresent());

    log = open();
    term();
    assertEquals(before, log.image());
  }

  /** The metadata has keys and passwords. */
  @Test
  public void otherUsersOfTheMachineCantReadTheLog() throws Exception {
    Path directory = Files.createDirectories(folder.getRoot().toPath().resolve("__metadata.raft"));
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    open();
    assertEquals(
        "rwxr-x---", PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)));
  }

  @Test
  public void writesOfAnotherTermOrWithAGapAreRejected() throws Exception {
    RatisMetadataLog log = open();
    long term = term();
    append(log, term, 1, new ClusterNamed("one"));
    assertStale(log, term - 1, 2);
    assertStale(log, term, 1);
    assertStale(log, term, 3);
    assertEquals(1, log.image().lastSequence());
    append(log, term, 2, new ProducerIdsAllocated(1000));
  }

  @Test
  public void theLogWorkerOfRatisIsFoundByItsName() throws Exception {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    append(open(), term(), 1, new ClusterNamed("one"));
    assertTrue(
        Thread.getAllStackTraces().keySet().stream()
            .filter(thread -> !before.contains(thread))
            .map(Thread::getThreadGroup)
            .filter(group -> group != null && group.getName().equals("metadata-log-7"))
            .anyMatch(group -> new LogWorkerWaker(group, new CountDownLatch(0)).worker() != null));
  }

  @Test
  public void theVotersAreReadFromTheFileThatRatisWrites() throws Exception {
    RatisMetadataLog log = open();
    append(log, term(), 1, new ClusterNamed("one"));
    log.close();
    assertEquals(1, VoterServer.storedVoters(folder.getRoot().toPath()));
  }

  @Test
  public void aTornTailIsCut() throws Exception {
    RatisMetadataLog log = open();
    append(log, term(), 1, new ClusterNamed("one"), new ProducerIdsAllocated(1000));
    ClusterImage before = log.image();
    log.abandon();
    Path segment = openSegment();
    byte[] bytes = Files.readAllBytes(segment);
    int end = bytes.length;
    // Half of an entry of 50 bytes was written into preallocated space.
    bytes = Arrays.copyOf(bytes, end + 1000);
    bytes[end] = 50;
    bytes[end + 1] = 8;
    bytes[end + 2] = 1;
    Files.write(segment, bytes);

    log = open();
    term();
    assertEquals(before, log.image());
  }

  @Test
  public void damageInTheMiddleIsNotCutButRejected() throws Exception {
    RatisMetadataLog log = open();
    long term = term();
    append(log, term, 1, new ClusterNamed("one"));
    append(log, term, 2, new ProducerIdsAllocated(1000));
    log.abandon();
    Path segment = openSegment();
    try (FileChannel channel = FileChannel.open(segment, StandardOpenOption.WRITE)) {
      channel.write(java.nio.ByteBuffer.wrap(new byte[] {0x55, 0x55}), 14);
    }
    IOException rejection = Assert.assertThrows(IOException.class, this::open);
    assertTrue(rejection.getMessage(), rejection.getMessage().contains("damaged"));
  }

  @Test
  public void anyOneFileMayBeDamagedWhileOthersHaveItsContents() throws Exception {
    for (int run = 1; run <= 3; run++) {
      RatisMetadataLog log = open();
      append(log, term(), run, new ProducerIdsAllocated(run));
      log.close();
    }
    Path group = RaftSettings.groupDirectory(folder.getRoot().toPath());
    List<Callable<Path>> files =
        List.of(
            () -> SnapshotFile.list(group).get(0),
            () -> Path.of(SnapshotFile.list(group).get(0) + ".md5"),
            () -> RaftSegment.list(group).get(1).path(),
            this::openSegment);
    long sequence = 3;
    for (Callable<Path> file : files) {
      damage(file.call());
      RatisMetadataLog log = open();
      long term = term();
      assertEquals(sequence++, log.image().nextProducerId());
      append(log, term, sequence, new ProducerIdsAllocated(sequence));
      log.close();
    }

    for (Path snapshot : SnapshotFile.list(group)) {
      damage(snapshot);
    }
    IOException failure = Assert.assertThrows(IOException.class, this::open);
    assertTrue(failure.getMessage(), failure.getMessage().contains("milena recover"));
  }

  private static void damage(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[10] ^= 0x40;
    Files.write(file, bytes);
  }

  @Test
  public void manyEntriesMakeSnapshotsAndStartFromThem() throws Exception {
    RatisMetadataLog log = open();
    long term = term();
    append(log, term, 1, new ClusterNamed("one"));
    for (int i = 0; i < 2_500; i++) {
      append(log, term, i + 2, new ProducerIdsAllocated(i));
    }
    assertTrue(files("sm").anyMatch(file -> file.getFileName().toString().endsWith(".md5")));
    ClusterImage before = log.image();
    log.abandon();
    log = open();
    term();
    assertEquals(before, log.image());
  }

  private Stream<Path> files(String directory) throws IOException {
    List<Path> found = new ArrayList<>();
    Files.walkFileTree(
        folder.getRoot().toPath(),
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (file.getParent().getFileName().toString().equals(directory)) {
              found.add(file);
            }
            return FileVisitResult.CONTINUE;
          }

          /** The log still runs and renames its temporary files. */
          @Override
          public FileVisitResult visitFileFailed(Path file, IOException gone) {
            return FileVisitResult.CONTINUE;
          }
        });
    return found.stream();
  }

  private Path openSegment() throws IOException {
    return files("current")
        .filter(file -> file.getFileName().toString().startsWith("log_inprogress"))
        .findFirst()
        .orElseThrow();
  }
}
