package milena.broker.raft.disk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.util.SizeInBytes;
import org.junit.Assert;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;
import org.scalatestplus.junit.JUnitSuite;

/** Ratis can read term and vote after any crash or full disk. */
public class VoteCopyTest extends JUnitSuite {
  private static final RaftStorageMetadata OLD =
      RaftStorageMetadata.valueOf(9, RaftPeerId.valueOf("1"));
  private static final RaftStorageMetadata NEW =
      RaftStorageMetadata.valueOf(10, RaftPeerId.valueOf("12"));
  private static final byte[] OLD_COPY = "term=9\nvotedFor=1\n".getBytes(UTF_8);
  private static final byte[] NEW_COPY = "term=10\nvotedFor=12\n".getBytes(UTF_8);
  private static final byte[] NOTHING = null;

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  private Path directory;
  private Path group;
  private Path meta;
  private byte[] oldBytes;
  private byte[] newBytes;

  /** The files' contents between two instructions; null for a missing file. */
  private record Moment(byte[] meta, byte[] temporary, byte[] copy, byte[] copyTemporary) {}

  @Before
  public void writeAsRatisDoes() throws IOException {
    directory = folder.getRoot().toPath();
    group = directory.resolve("group");
    meta = group.resolve("current").resolve("raft-meta");
    oldBytes = written(OLD);
    newBytes = written(NEW);
  }

  private byte[] written(RaftStorageMetadata vote) throws IOException {
    try (RaftStorage storage = storage()) {
      storage.getMetadataFile().persist(vote);
    }
    return Files.readAllBytes(meta);
  }

  private RaftStorage storage() throws IOException {
    RaftStorage storage =
        RaftStorage.newBuilder()
            .setDirectory(group.toFile())
            .setOption(RaftStorage.StartupOption.RECOVER)
            .setStorageFreeSpaceMin(SizeInBytes.ONE_KB)
            .build();
    storage.initialize();
    return storage;
  }

  private static List<byte[]> torn(byte[] whole) {
    List<byte[]> parts = new ArrayList<>();
    for (int length = 0; length < whole.length; length++) {
      parts.add(Arrays.copyOf(whole, length));
    }
    return parts;
  }

  private RaftStorageMetadata afterStart(Moment moment) throws IOException {
    put(meta, moment.meta());
    put(meta.resolveSibling("raft-meta.tmp"), moment.temporary());
    put(directory.resolve("vote"), moment.copy());
    put(directory.resolve("vote.tmp"), moment.copyTemporary());
    assertTrue(!VoteCopy.open(directory, group).isNew());
    try (RaftStorage storage = storage()) {
      return storage.getMetadataFile().getMetadata();
    }
  }

  private static void put(Path file, byte[] bytes) throws IOException {
    Files.deleteIfExists(file);
    if (bytes != NOTHING) {
      Files.write(file, bytes);
    }
  }

  @Test
  public void untilTheCopyIsWrittenNobodyKnowsOfTheNewVote() throws IOException {
    List<Moment> moments = new ArrayList<>();
    for (byte[] part : torn(newBytes)) {
      moments.add(new Moment(oldBytes, part, OLD_COPY, NOTHING));
      moments.add(new Moment(newBytes, NOTHING, OLD_COPY, part));
      moments.add(new Moment(part, NOTHING, OLD_COPY, NOTHING)); // the disk is full
    }
    for (Moment moment : moments) {
      RaftStorageMetadata vote = afterStart(moment);
      assertTrue(vote.toString(), vote.equals(OLD) || vote.equals(NEW));
    }
  }

  @Test
  public void afterThatItIsNeverForgotten() throws IOException {
    List<Moment> moments = new ArrayList<>();
    for (byte[] part : torn(newBytes)) {
      moments.add(new Moment(part, NOTHING, NEW_COPY, NOTHING));
    }
    moments.add(new Moment(oldBytes, NOTHING, NEW_COPY, NOTHING)); // the machine lost the last name
    moments.add(new Moment(NOTHING, NOTHING, NEW_COPY, NOTHING));
    for (Moment moment : moments) {
      assertEquals(NEW, afterStart(moment));
    }
  }

  @Test
  public void aDirectoryOfAnEarlierVersionHasNoCopy() throws IOException {
    assertEquals(NEW, afterStart(new Moment(newBytes, NOTHING, NOTHING, NOTHING)));
    assertEquals(NEW, afterStart(new Moment(NOTHING, newBytes, NOTHING, NOTHING)));
    assertEquals(
        "the copy is there now", NEW, afterStart(new Moment(NOTHING, NOTHING, copy(), NOTHING)));
  }

  private byte[] copy() throws IOException {
    return Files.readAllBytes(directory.resolve("vote"));
  }

  @Test
  public void aVoteIsKeptUntilANewerOneComes() throws IOException {
    VoteCopy copy = VoteCopy.open(directory, group);
    copy.keep(NEW);
    copy.keep(OLD);
    copy.keep(RaftStorageMetadata.valueOf(NEW.getTerm(), null));
    assertEquals(NEW, afterStart(new Moment(oldBytes, NOTHING, copy(), NOTHING)));
  }

  @Test
  public void aTornAppendHidesNeitherAnEarlierNorALaterVote() throws IOException {
    VoteCopy.open(directory, group).keep(NEW);
    byte[] before = copy();
    RaftStorageMetadata next = RaftStorageMetadata.valueOf(11, RaftPeerId.valueOf("23"));
    VoteCopy.open(directory, group).keep(next);
    for (byte[] part : torn(copy()).subList(before.length, copy().length)) {
      assertEquals(NEW, afterStart(new Moment(oldBytes, NOTHING, part, NOTHING)));
      VoteCopy.open(directory, group).keep(next);
      assertEquals(next, afterStart(new Moment(oldBytes, NOTHING, copy(), NOTHING)));
    }
  }

  @Test
  public void theCopyStaysWithinOneBlock() throws IOException {
    VoteCopy copy = VoteCopy.open(directory, group);
    for (long term = 11; term <= 300; term++) {
      copy.keep(RaftStorageMetadata.valueOf(term, NEW.getVotedFor()));
      assertTrue(copy().length <= 4096);
    }
    assertEquals(300, afterStart(new Moment(oldBytes, NOTHING, copy(), NOTHING)).getTerm());
  }

  @Test
  public void aVoterWithALogIsNotStartedWithoutItsVote() throws IOException {
    Files.write(meta, new byte[0]);
    assertTrue(VoteCopy.open(directory, group).isNew());
    Files.write(meta.resolveSibling("log_inprogress_0"), new byte[0]);
    IOException rejection =
        Assert.assertThrows(IOException.class, () -> VoteCopy.open(directory, group));
    assertTrue(rejection.getMessage(), rejection.getMessage().contains(meta.toString()));
  }
}
