package milena.encryption.cli;

import milena.cli.client.CommandGroup;
import picocli.CommandLine.Command;

/** Changes a key file, which running nodes follow, and shows which keys a cluster needs. */
@Command(
    name = "keys",
    description = {
      "Edits the local key file for encrypted topics. Without --key-file or --config, it uses",
      "the same file as 'milena start'. 'status' queries a running cluster."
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
