import akka.dispatch.Futures;
import akka.persistence.AtomicWrite;
import akka.persistence.PersistentRepr;
import akka.persistence.journal.japi.AsyncWriteJournal;
import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import scala.concurrent.Future;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Stands in for the database that all nodes share, with a file for each account and a line for each
 * event. It survives a killed process but not a power loss: use a real journal plugin in
 * production.
 */
public final class FileJournal extends AsyncWriteJournal {
  private final Path directory;

  public FileJournal(Config config) {
    directory = Path.of(config.getString("directory"));
  }

  @Override
  public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(Iterable<AtomicWrite> writes) {
    return Futures.future(
        () -> {
          for (AtomicWrite write : writes) {
            Files.write(
                directory.resolve(write.persistenceId()),
                CollectionConverters.asJava(write.payload()).stream().map(this::format).toList(),
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
          }
          return List.of();
        },
        context().dispatcher());
  }

  @Override
  public Future<Void> doAsyncReplayMessages(
      String id, long from, long to, long max, Consumer<PersistentRepr> replay) {
    return Futures.future(
        () -> {
          lines(id).stream()
              .map(line -> parse(id, line))
              .filter(event -> event.sequenceNr() >= from && event.sequenceNr() <= to)
              .limit(max)
              .forEach(replay);
          return null;
        },
        context().dispatcher());
  }

  @Override
  public Future<Long> doAsyncReadHighestSequenceNr(String id, long from) {
    return Futures.future(() -> (long) lines(id).size(), context().dispatcher());
  }

  @Override
  public Future<Void> doAsyncDeleteMessagesTo(String id, long to) {
    return Futures.failed(new UnsupportedOperationException("Accounts keep all events"));
  }

  private List<String> lines(String id) throws IOException {
    Path file = directory.resolve(id);
    return Files.exists(file) ? Files.readAllLines(file) : List.of();
  }

  private String format(PersistentRepr stored) {
    Account.Deposited event = (Account.Deposited) stored.payload();
    return "%s %s %s %s"
        .formatted(stored.sequenceNr(), event.offset(), event.cents(), stored.writerUuid());
  }

  private PersistentRepr parse(String id, String line) {
    String[] fields = line.split(" ");
    var event = new Account.Deposited(Long.parseLong(fields[1]), Long.parseLong(fields[2]));
    return PersistentRepr.apply(event, Long.parseLong(fields[0]), id, "", false, null, fields[3]);
  }
}
