package milena.encryption.cli;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import milena.cli.client.ClientCommand;
import milena.cli.client.CommandFailure;
import milena.cli.client.DirectBrokerClient;
import milena.cli.client.ResultTable;
import milena.common.TaggedField;
import milena.kafka.api.admin.cluster.LogDirsQueries;
import milena.metadata.keys.KeyStatus;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeLogDirsRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Shows which keys a running cluster needs. */
@Command(
    name = "status",
    description = {
      "Shows which keys the running cluster's topics and stored records need, on disk and in",
      "remote storage. With a KEY, the exit code is 0 only if the cluster no longer needs that key."
    })
final class StatusCommand extends ClientCommand {
  @Parameters(paramLabel = "KEY", arity = "0..1", description = "A key's name or id.")
  private Optional<String> wanted = Optional.empty();

  @Override
  protected void run() throws IOException {
    KeyStatus status = ask();
    List<KeyStatus.Key> keys = status.keys().stream().filter(this::isWanted).toList();
    if (keys.isEmpty() && wanted.isPresent()) {
      throw new CommandFailure("The cluster knows no key " + wanted.get() + ".");
    }
    boolean isComplete = status.gaps().isEmpty();
    ResultTable rows =
        new ResultTable(
            "key", "key_id", "state", "named_by", "records_in", "missing_on", "wrapping");
    for (KeyStatus.Key key : keys) {
      rows.add(
          cell(String.join(", ", key.names())),
          key.id(),
          key.erased() ? "erased" : isNeeded(key) ? "needed" : isComplete ? "unused" : "unknown",
          cell(key.setting()),
          cell(key.topics()),
          cell(brokers(key.missingOn())),
          cell(wrapping(key)));
    }
    if (json) {
      showJson(Map.of("keys", rows, "complete", isComplete, "gaps", status.gaps()));
    } else {
      show(rows, "The cluster has no keys.");
      status.gaps().forEach(gap -> say("Records may need further keys on " + gap + "."));
    }
    exitWithProblemIf(
        !isComplete
            || keys.stream()
                .anyMatch(
                    key -> isNeeded(key) && (wanted.isPresent() || !key.missingOn().isEmpty())));
  }

  private boolean isWanted(KeyStatus.Key key) {
    return wanted.map(each -> key.names().contains(each) || key.id().equals(each)).orElse(true);
  }

  /** The line of an erased key is needed, too: it lets consumers skip the key's records. */
  private static boolean isNeeded(KeyStatus.Key key) {
    return !key.setting().isEmpty() || !key.topics().isEmpty();
  }

  private static String wrapping(KeyStatus.Key key) {
    return Stream.ofNullable(key.wrapping())
        .flatMap(brokersByVersion -> brokersByVersion.entrySet().stream())
        .map(each -> each.getKey() + " on " + brokers(each.getValue()))
        .collect(Collectors.joining("; "));
  }

  private static String brokers(List<Integer> ids) {
    return ids.stream().map(String::valueOf).collect(Collectors.joining(", "));
  }

  private static String cell(String text) {
    return text.isEmpty() ? null : text;
  }

  private KeyStatus ask() throws IOException {
    try (DirectBrokerClient brokers = new DirectBrokerClient(cluster.properties())) {
      var request =
          new DescribeLogDirsRequest.Builder(LogDirsQueries.request(TaggedField.KEY_STATUS));
      var response =
          (DescribeLogDirsResponseData)
              brokers.ask(brokers.first(), request, brokers.timeoutMs()).data();
      Errors.forCode(response.errorCode()).maybeThrow();
      return LogDirsQueries.keyStatusIn(response)
          .orElseThrow(
              () ->
                  new CommandFailure(
                      "The broker doesn't report its keys. Upgrade it, or use 'milena log keys'."));
    }
  }
}
