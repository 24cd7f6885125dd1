package milena.broker.raft.disk;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import milena.log.disk.DurableFiles;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a second copy of a voter's term and vote. Ratis keeps them in {@code raft-meta}. A full
 * disk can leave that file empty, and then Ratis doesn't start. So a voter sends nothing until the
 * copy is as new as {@code raft-meta}, and the next start repairs {@code raft-meta} before Ratis
 * reads it.
 *
 * <p>Votes are appended, which takes one fsync. A candidate waits little more than a second for a
 * vote, so each further fsync would rule out elections on slower disks.
 */
public final class VoteCopy {
  private static final Logger LOG = LoggerFactory.getLogger(VoteCopy.class);

  /** The pattern includes the end of line: without it the number may be incomplete. */
  private static final Pattern TERM = Pattern.compile("(?m)^term=(\\d{1,18})\\R");

  private static final Pattern VOTE = Pattern.compile("(?m)^votedFor=(\\d*)\\R");

  /** A later term is newer. In the same term, a vote can be given but not withdrawn. */
  private static final Comparator<RaftStorageMetadata> BY_AGE =
      Comparator.comparingLong(RaftStorageMetadata::getTerm)
          .thenComparing(vote -> !vote.getVotedFor().toString().isEmpty());

  /** One block, so that a full disk has room for the appends. */
  private static final int MAX_BYTES = 4096;

  private final Path file;
  private final boolean isNew;
  private volatile RaftStorageMetadata kept;

  private VoteCopy(Path file, boolean isNew, RaftStorageMetadata kept) {
    this.file = file;
    this.isNew = isNew;
    this.kept = kept;
  }

  /**
   * Repairs {@code raft-meta} if it is missing, damaged or older than the copy.
   *
   * @param directory the directory of the metadata log, which has the copy
   * @param group Ratis's directory in it, which may not exist yet
   * @throws IOException when a voter with a log has neither
   */
  public static VoteCopy open(Path directory, Path group) throws IOException {
    Path file = directory.resolve("vote");
    Path meta = group.resolve("current").resolve("raft-meta");
    Optional<RaftStorageMetadata> copy =
        Stream.of(content(file).split("(?=term=)"))
            .flatMap(each -> parse(each).stream())
            .max(BY_AGE);
    Optional<RaftStorageMetadata> present = parse(content(meta));
    // Earlier versions had no copy, and a crash could leave nothing but the temporary file.
    Optional<RaftStorageMetadata> newest =
        Stream.of(present, parse(content(meta.resolveSibling("raft-meta.tmp"))), copy)
            .flatMap(Optional::stream)
            .max(BY_AGE);
    boolean isNew = newest.isEmpty() || !Files.isDirectory(meta.getParent());
    if (isNew && holdsLog(group)) {
      throw new IOException(
          ("%s is damaged, and there is no copy of it: this node doesn't know how it has voted. If"
                  + " most other controllers run, delete %s, and this node gets the metadata from"
                  + " them. Otherwise stop all nodes and run 'milena recover'")
              .formatted(meta, directory));
    }
    VoteCopy votes = new VoteCopy(file, isNew, copy.orElseGet(RaftStorageMetadata::getDefault));
    if (!isNew) {
      votes.keep(newest.get());
      if (!newest.equals(present)) {
        DurableFiles.replace(meta, text(newest.get()), false); // the copy stays
        LOG.warn("Repaired {} from its copy: {}", meta, newest.get());
      }
    }
    return votes;
  }

  private static boolean holdsLog(Path group) throws IOException {
    if (!Files.isDirectory(group)) {
      return false;
    }
    try (Stream<Path> files = Files.walk(group)) {
      return files
          .map(each -> each.getFileName().toString())
          .anyMatch(name -> name.startsWith("log_") || name.startsWith("snapshot."));
    }
  }

  /** Whether there is no metadata log yet. */
  public boolean isNew() {
    return isNew;
  }

  /** Writes the copy if the vote is newer. */
  public void keep(RaftStorageMetadata vote) throws IOException {
    if (!vote.equals(kept)) {
      write(vote);
    }
  }

  private synchronized void write(RaftStorageMetadata vote) throws IOException {
    if (BY_AGE.compare(vote, kept) <= 0) {
      return;
    }
    byte[] text = text(vote);
    if (Files.isRegularFile(file) && Files.size(file) + text.length <= MAX_BYTES) {
      Files.write(file, text, StandardOpenOption.APPEND);
      DurableFiles.forceFile(file);
    } else {
      DurableFiles.replace(file, text, true);
    }
    kept = vote;
  }

  /** Formats the term and vote as Ratis does. */
  private static byte[] text(RaftStorageMetadata vote) {
    return "term=%d\nvotedFor=%s\n"
        .formatted(vote.getTerm(), vote.getVotedFor())
        .getBytes(StandardCharsets.UTF_8);
  }

  private static String content(Path file) throws IOException {
    return Files.isRegularFile(file)
        ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
        : "";
  }

  /** Empty if the text is incomplete. */
  private static Optional<RaftStorageMetadata> parse(String text) {
    Matcher term = TERM.matcher(text);
    Matcher vote = VOTE.matcher(text);
    return term.find() && vote.find()
        ? Optional.of(
            RaftStorageMetadata.valueOf(
                Long.parseLong(term.group(1)), RaftPeerId.valueOf(vote.group(1))))
        : Optional.empty();
  }
}
