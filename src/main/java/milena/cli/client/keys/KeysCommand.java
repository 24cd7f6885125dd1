package milena.cli.client.keys;

import milena.cli.client.CommandGroup;
import picocli.CommandLine.Command;

/** Changes a key file, which running nodes follow, and shows which keys a cluster needs. */
@Command(
    name = "keys",
    description = {
      "Changes the file with the keys of encrypted topics, on this machine. Without --key-file or",
      "--config, it is the one that 'milena start' would use. 'status' asks a running cluster."
    },
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "(new | rewrap | erase | status)",
    footer = {
      "",
      "Examples:",
      "  milena keys new shop-1 --config /etc/milena/server.properties",
      "  milena keys rewrap --config /etc/milena/server.properties",
      "  milena keys erase bank-17 --config /etc/milena/server.properties",
      "  milena keys status shop-1"
    },
    subcommands = {NewCommand.class, RewrapCommand.class, EraseCommand.class, StatusCommand.class})
public final class KeysCommand extends CommandGroup {}
