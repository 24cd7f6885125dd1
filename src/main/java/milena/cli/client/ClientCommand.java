package milena.cli.client;

import static milena.cli.client.Results.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.io.PrintWriter;
import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import milena.common.ClientText;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Provides the connection, output and error handling of all commands that talk to a cluster. */
@Command(
    mixinStandardHelpOptions = true,
    sortOptions = false,
    usageHelpAutoWidth = true,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {"0:done", "1:the command failed, or a check found a problem", "2:usage error"})
public abstract class ClientCommand implements Callable<Integer> {
  @Mixin protected ClusterOptions cluster;

  @Option(names = "--json", description = "Print JSON instead of tables and text.")
  protected boolean json;

  @Spec private CommandSpec spec;

  /** Null until the command needs it. */
  private Admin admin;

  private boolean hasFoundProblem;

  @Override
  public final Integer call() throws Exception {
    // Kafka's client logs every retry; the command prints one line with the outcome.
    ((Logger) LoggerFactory.getLogger("org.apache.kafka")).setLevel(Level.OFF);
    json |= CommandGroup.isJson(spec);
    if (spec.parent().userObject() instanceof ClusterCommandGroup noun) {
      cluster.complete(noun.cluster);
    }
    try {
      run();
      return hasFoundProblem ? 1 : 0;
    } catch (CompletionException e) {
      throw e.getCause() instanceof CommandFailure known
          ? known
          : new Complaints(cluster).of(e.getCause());
    } catch (KafkaException | FileSystemException e) {
      throw new Complaints(cluster).of(e);
    } finally {
      if (admin != null) {
        admin.close();
      }
    }
  }

  /**
   * Runs the command. Failures of Kafka's clients and of files become one line for the user.
   *
   * @throws CommandFailure with a line of the command's own
   */
  protected abstract void run() throws Exception;

  /** Makes the exit code 1 if a check has found a problem, which the output shows. */
  protected void exitWithProblemIf(boolean isFound) {
    hasFoundProblem = isFound;
  }

  /** The command's admin client, which is closed when the command ends. */
  protected Admin admin() {
    if (admin == null) {
      admin = cluster.admin();
    }
    return admin;
  }

  protected PrintWriter out() {
    return spec.commandLine().getOut();
  }

  protected PrintWriter err() {
    return spec.commandLine().getErr();
  }

  /** Prints rows as a table, or as a JSON list with {@code --json}. */
  protected void show(ResultTable rows) {
    if (json) {
      showJson(rows);
    } else {
      rows.print(out());
    }
  }

  /** Prints rows, or a message instead of an empty table. */
  protected void show(ResultTable rows, String ifEmpty) {
    if (rows.isEmpty()) {
      tell(ifEmpty, rows);
    } else {
      show(rows);
    }
  }

  /** Prints a line and a table, or {@code answer} as JSON with {@code --json}. */
  protected void show(String heading, ResultTable rows, Object answer) {
    tell(heading, answer);
    if (!json) {
      rows.print(out());
    }
  }

  protected void showJson(Object answer) {
    out().println(Json.pretty(answer));
    out().flush();
  }

  /** Prints a message, or {@code answer} as JSON with {@code --json}. */
  protected void tell(String sentence, Object answer) {
    if (json) {
      showJson(answer);
    } else {
      say(sentence);
    }
  }

  /** Prints one line. Names in it may come from clients, so its control characters are escaped. */
  protected void say(String line) {
    out().println(ClientText.escaped(line));
    out().flush();
  }

  /**
   * Prints the names for which an operation succeeded, then throws for the others.
   *
   * @param done begins the sentence, {@code field} is its name in JSON
   * @param fine errors that count as success
   */
  protected void reportEach(
      String done,
      String field,
      Map<String, ? extends KafkaFuture<?>> answers,
      Set<Class<? extends Throwable>> fine) {
    List<String> names = new ArrayList<>();
    List<String> failures = new ArrayList<>();
    for (Map.Entry<String, ? extends KafkaFuture<?>> answer : new TreeMap<>(answers).entrySet()) {
      try {
        await(answer.getValue());
        names.add(answer.getKey());
      } catch (KafkaException e) {
        if (!fine.contains(e.getClass())) {
          failures.add(new Complaints(cluster).about(answer.getKey(), e));
        }
      }
    }
    if (!names.isEmpty() || failures.isEmpty()) {
      tell(
          names.isEmpty() ? "Nothing to do." : done + " " + String.join(", ", names) + ".",
          Map.of(field, names));
    }
    if (!failures.isEmpty()) {
      throw new CommandFailure(String.join(" ", failures));
    }
  }
}
