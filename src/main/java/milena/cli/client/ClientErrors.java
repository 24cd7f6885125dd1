package milena.cli.client;

import java.nio.file.FileSystemException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/**
 * Turns an exception of Kafka's clients into a one-line error message with advice.
 *
 * @param cluster what the command line has said about the cluster
 */
record ClientErrors(ClusterOptions cluster) {
  /**
   * Kafka's producer reports a partition that doesn't exist with this message, after its timeout.
   */
  private static final Pattern NO_PARTITION =
      Pattern.compile("Partition (\\d+) of topic (\\S+) with partition count (\\d+)");

  /** A message about one of several topics or groups. */
  String about(String name, Throwable failure) {
    if (failure instanceof UnknownTopicOrPartitionException) {
      return "There is no topic " + name + ".";
    }
    if (failure instanceof GroupIdNotFoundException) {
      return "There is no group " + name + ".";
    }
    return name + ": " + of(failure).getMessage();
  }

  CommandFailure of(Throwable failure) {
    Matcher missing = NO_PARTITION.matcher(String.valueOf(failure.getMessage()));
    if (missing.find()) {
      return Topics.noPartition(missing.group(1), missing.group(2), missing.group(3));
    }
    if (failure instanceof UnknownTopicOrPartitionException) {
      return new CommandFailure("There is no such topic.");
    }
    if (failure instanceof TimeoutException) {
      return new CommandFailure(
          "No response from "
              + cluster.bootstrap()
              + " within "
              + cluster.timeoutSeconds()
              + " s: check that the cluster is up, the address is right, and"
              + " --client-config has the settings that the listener requires, such as"
              + " security.protocol ("
              + failure.getMessage()
              + ")");
    }
    if (failure instanceof UnsupportedVersionException) {
      return new CommandFailure(
          "The cluster does not support this request: " + failure.getMessage());
    }
    Throwable root = failure;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    if (root instanceof ConfigException) {
      return new UsageError(
          String.valueOf(root.getMessage()).contains("bootstrap")
              ? "'%s' names no known host. Give HOST:PORT, several separated by commas."
                  .formatted(cluster.bootstrap())
              : root.getMessage() + ".");
    }
    String message =
        root.getMessage() == null ? root.getClass().getSimpleName() : root.getMessage();
    if (failure instanceof SslAuthenticationException) {
      return new CommandFailure(
          ("The TLS handshake with %s failed. Check that the port uses TLS, and the"
                  + " certificates in --client-config (%s)")
              .formatted(cluster.bootstrap(), message));
    }
    if (root instanceof FileSystemException file) {
      return new CommandFailure("The file " + file.getFile() + " can't be used", file);
    }
    // The root alone, such as "Tag number over 30", doesn't say what was being done.
    Throwable step = failure.getCause();
    if (String.valueOf(failure.getMessage()).matches("Failed to (create|construct).*")
        && step != null) {
      while (step.getCause() != null
          && String.valueOf(step.getMessage()).matches(".*Failed to create new.*")) {
        step = step.getCause();
      }
      return new CommandFailure(
          "The client's settings can't be used: "
              + (step == root ? "" : step.getMessage() + ": ")
              + message);
    }
    return new CommandFailure(message);
  }
}
