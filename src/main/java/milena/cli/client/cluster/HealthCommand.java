package milena.cli.client.cluster;

import java.util.Map;
import milena.cli.client.BrokerChecks;
import milena.cli.client.ClientCommand;
import milena.cli.client.DirectBrokerClient;
import milena.cli.client.ResultTable;
import picocli.CommandLine.Command;

/** Checks a cluster's health and lists its problems. */
@Command(
    name = "health",
    description = {
      "Checks the cluster and lists its problems. Exit code 1 if it has any.",
      "Finds nodes that are down or reject each other, controllers without a majority, full"
          + " disks, partitions without a leader, with replicas out of sync or with a poor spread"
          + " over racks, and too few brokers for consumer groups. Notices name clients that keep failing, and resources"
          + " that you are not authorized to see; they don't change the exit code."
    })
final class HealthCommand extends ClientCommand {
  @Override
  protected void run() {
    Findings findings = new Findings();
    try (DirectBrokerClient brokers = new DirectBrokerClient(cluster.properties())) {
      if (new HealthCheck(brokers, findings).run()) {
        BrokerChecks.whyGroupsFail(admin())
            .ifPresent(why -> findings.add(Findings.ERROR, "no groups", why));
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
}
