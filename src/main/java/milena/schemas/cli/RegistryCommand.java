package milena.schemas.cli;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.util.Properties;
import milena.cli.client.ClientOptions;
import milena.cli.client.OutputCommand;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParentCommand;

/** Connects a subcommand of {@code milena schemas} to its registry. */
@Command(usageHelpAutoWidth = true)
abstract class RegistryCommand extends OutputCommand {
  @ParentCommand private SchemasCommand parent;
  @Mixin private RegistryOption address;
  @Mixin private ClientOptions client;

  abstract void run(RegistryClient registry);

  @Override
  protected final void run() {
    ((Logger) LoggerFactory.getLogger("org.apache.kafka")).setLevel(Level.OFF);
    address.complete(parent.address);
    client.complete(parent.client);
    String url = address.urlOrDefault(client, this::printError);
    var connector = new RegistryConnector(url, address.settings(client), client.timeoutSeconds());
    announce(() -> "Registry: " + connector.url());
    run(new RegistryClient(connector));
  }

  final RegistryClient connect(String url, Properties settings) {
    return new RegistryClient(new RegistryConnector(url, settings, client.timeoutSeconds()));
  }
}
