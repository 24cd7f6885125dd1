package milena.cli.client.cluster;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import milena.cli.client.BrokerChecks;
import milena.cli.client.ClientCommand;
import milena.cli.client.DirectBrokerClient;
import milena.cli.client.ResultTable;
import milena.cli.client.admin.HangingTransactions;
import milena.common.ClientText;
import milena.kafka.authentication.SecurityValues;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import picocli.CommandLine.Command;

/** Checks a cluster's health and lists its problems. */
@Command(
    name = "health",
    description = {
      "Checks the cluster and lists its problems. Exit code 1 if it has any.",
      "Finds nodes that are down or reject each other, controllers without a majority, full"
          + " disks, partitions without a leader, with replicas out of sync or with a poor spread"
          + " over racks, hanging transactions, and too few brokers for consumer groups. Notices name brokers on probation, clients that keep failing, and resources"
          + " that you are not authorized to see; they don't change the exit code."
    })
final class HealthCommand extends ClientCommand {
  @Override
  protected void run() {
    Findings findings = new Findings();
    try (DirectBrokerClient brokers = new DirectBrokerClient(cluster.properties())) {
      HealthCheck check = new HealthCheck(brokers, findings);
      if (check.run()) {
        BrokerChecks.whyGroupsFail(admin())
            .ifPresent(why -> findings.add(Findings.ERROR, "no groups", why));
      }
      if (!check.mayHaveTransactions().isEmpty()) {
        findHangingTransactions(check.mayHaveTransactions(), findings);
      }
    }
    ResultTable rows = findings.rows(!json);
    if (json) {
      showJson(Map.of("healthy", findings.isHealthy(), "findings", rows));
    } else {
      show(rows, "All is well.");
    }
    exitWithProblemIf(!findings.isHealthy());
  }

  private void findHangingTransactions(List<TopicPartition> partitions, Findings findings) {
    try {
      HangingTransactions.Found found =
          HangingTransactions.find(admin(), HangingTransactions.blocked(admin(), partitions));
      String advice =
          ": read_committed consumers are blocked. See `milena transactions find-hanging`.";
      found.hanging().stream()
          .map(HangingTransactions.Open::partition)
          .distinct()
          .forEach(each -> findings.add(Findings.ERROR, "hanging transaction", each, advice));
      if (!found.unverified().isEmpty()) {
        findings.add(
            Findings.NOTICE,
            "not seen",
            "This check can't tell whether some open transactions hang: a coordinator is offline,"
                + " or you may not describe all transactional ids.");
      }
    } catch (KafkaException | CompletionException e) {
      boolean isExcused =
          e instanceof AuthorizationException || e instanceof UnsupportedVersionException;
      findings.add(
          isExcused ? Findings.NOTICE : Findings.WARNING,
          "not seen",
          ClientText.escaped("This check omits hanging transactions: " + SecurityValues.reason(e)));
    }
  }
}
