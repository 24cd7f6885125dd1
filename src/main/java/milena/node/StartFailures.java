package milena.node;

import com.typesafe.config.ConfigException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import milena.common.StartFailure;
import milena.metadata.format.LaterReleaseException;

/** Converts the failures of a start to the {@link CannotStart} that applications expect. */
public final class StartFailures {
  private StartFailures() {}

  /** Runs a step and converts its failure. */
  public static <T> T around(Supplier<T> step) {
    try {
      return step.get();
    } catch (StartFailure | LinkageError e) {
      throw because(e);
    }
  }

  /**
   * Unwraps the exceptions of futures, and a wrong setting or later metadata from all that wrap it.
   */
  public static CannotStart because(Throwable failure) {
    if (failure instanceof CannotStart known) {
      return known;
    } else if (failure instanceof StartFailure ofPart) {
      CannotStart same = new CannotStart(ofPart.getMessage(), ofPart.getCause());
      same.setStackTrace(ofPart.getStackTrace());
      return same;
    }
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof LaterReleaseException) {
        return new CannotStart("The node can't start: " + cause.getMessage() + ".");
      } else if (cause instanceof ConfigException) {
        return new CannotStart(cause.getMessage(), failure);
      }
    }
    boolean wrapped =
        failure instanceof ExecutionException || failure instanceof CompletionException;
    if (wrapped && failure.getCause() != null) {
      return because(failure.getCause());
    }
    return new CannotStart("The node can't start: " + describe(failure) + ".", failure);
  }

  /** Returns the reason for a message, without the final full stop. */
  static String describe(Throwable failure) {
    if (failure instanceof TimeoutException) {
      return "it did not join its cluster in time";
    }
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof IncompatibleClassChangeError
          || cause instanceof NoClassDefFoundError
          || cause instanceof VerifyError) {
        return cause + ". " + Libraries.conflictAdvice();
      }
    }
    return failure.toString();
  }
}
