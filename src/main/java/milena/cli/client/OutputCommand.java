package milena.cli.client;

import java.io.PrintWriter;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import milena.common.ClientText;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Provides the output and exit code of commands that print text or, with {@code --json}, JSON. */
@Command(mixinStandardHelpOptions = true, sortOptions = false)
public abstract class OutputCommand implements Callable<Integer> {
  @Option(names = "--json", description = "Print JSON instead of tables and text.")
  protected boolean json;

  @Spec CommandSpec spec;
  private boolean hasFoundProblem;

  @Override
  public Integer call() throws Exception {
    json |= CommandGroup.isJson(spec);
    run();
    out().flush();
    return hasFoundProblem ? 1 : 0;
  }

  /**
   * Runs the command.
   *
   * @throws CommandFailure with a line of the command's own
   */
  protected abstract void run() throws Exception;

  /** Makes the exit code 1 if a check has found a problem, which the output shows. */
  protected void exitWithProblemIf(boolean isFound) {
    hasFoundProblem = isFound;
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

  /** Prints a line and a table, or {@code response} as JSON with {@code --json}. */
  protected void show(String heading, ResultTable rows, Object response) {
    tell(heading, response);
    if (!json) {
      rows.print(out());
    }
  }

  protected void showJson(Object response) {
    out().println(Json.pretty(response));
    out().flush();
  }

  /** Prints a message, or {@code response} as JSON with {@code --json}. */
  protected void tell(String message, Object response) {
    if (json) {
      showJson(response);
    } else {
      say(message);
    }
  }

  /** Prints one line. Names in it may come from clients, so its control characters are escaped. */
  protected void say(String line) {
    out().println(ClientText.escaped(line));
    out().flush();
  }

  /** Prints a problem to standard error, without failing the command. */
  protected final void printError(String message) {
    err().println("milena: " + ClientText.escaped(message));
    err().flush();
  }

  /** Prints to standard error something that the user may not have intended. */
  protected final void printWarning(String message) {
    err().println("Warning: " + ClientText.escaped(message));
    err().flush();
  }

  /**
   * Says on standard error where a {@link Destructive} command acts, before it prompts or acts.
   * Other commands print nothing.
   */
  protected final void announce(Supplier<String> target) {
    if (getClass().isAnnotationPresent(Destructive.class)) {
      err().println(ClientText.escaped(target.get()));
      err().flush();
    }
  }
}
