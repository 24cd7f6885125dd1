package milena.cli.client.keys;

import java.nio.file.Files;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import milena.cli.client.CommandFailure;
import milena.cli.client.CommandGroup;
import milena.cli.client.Json;
import milena.cli.client.Terminal;
import milena.cli.client.UsageError;
import milena.common.config.LogConfig;
import milena.node.keys.KeyFailure;
import milena.node.keys.KeyFile;
import milena.node.keys.KeyLine;
import milena.node.keys.KeyLine.Kind;
import milena.record.EncryptionKey;
import milena.record.KeyId;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Changes a key file. Running nodes follow it. */
@Command(
    name = "keys",
    description = {
      "Changes the file with the keys of encrypted topics, on this machine. Without --key-file or",
      "--config, it is the one that 'milena start' would use."
    },
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "(new | rewrap | erase)",
    footer = {
      "",
      "Examples:",
      "  milena keys new shop-1 --key-file /etc/milena/keys",
      "  milena keys rewrap --config /etc/milena/server.properties",
      "  milena keys erase bank-17 --key-file /etc/milena/keys"
    },
    subcommands = {KeysCommand.New.class, KeysCommand.Rewrap.class, KeysCommand.Erase.class})
public final class KeysCommand extends CommandGroup {

  /** Base of the subcommands. */
  @Command(mixinStandardHelpOptions = true, sortOptions = false)
  abstract static class OnFile implements Runnable {
    @Mixin KeyOptions keys;

    @Option(names = "--json", description = "Print JSON instead of text.")
    private boolean json;

    @Spec private CommandSpec spec;

    /** Puts the lines that {@code changes} makes of the present file into it. */
    void change(Function<KeyFile, List<KeyLine>> changes) {
      try {
        KeyFileChange.make(
            keys.path(),
            () -> {
              KeyFile file = Files.exists(keys.path()) ? keys.read() : KeyFile.EMPTY;
              return file.with(changes.apply(file));
            });
      } catch (KeyFailure e) {
        throw new CommandFailure("Nothing was changed: " + e.getMessage() + ".");
      }
    }

    void tell(String sentence, Map<String, Object> answer) {
      boolean isJson = json || CommandGroup.isJson(spec);
      spec.commandLine().getOut().println(isJson ? Json.pretty(answer) : sentence);
      spec.commandLine().getOut().flush();
    }
  }

  /** Base of the subcommands that wrap keys. */
  abstract static class Wrapping extends OnFile {
    @Option(
        names = "--wrap",
        paramLabel = "COMMAND",
        description = {
          "Wraps a key for exec: or a class. It gets the key's name as an argument and the key in",
          "Base64 on standard input, and prints one line. Vault needs none."
        })
    Optional<String> wrap = Optional.empty();
  }

  @Command(name = "new", description = "Adds a random key. Creates the file if there is none.")
  static final class New extends Wrapping {
    @Parameters(paramLabel = "NAME", description = "The name by which topics ask for the key.")
    private String name;

    @Override
    public void run() {
      if (!name.matches(LogConfig.KEY_NAME)) {
        throw new UsageError("A key's name has up to 100 letters, digits, '.', '_' and '-'.");
      }
      byte[] secret = new byte[EncryptionKey.SECRET_BYTES];
      new SecureRandom().nextBytes(secret);
      KeyLine line =
          KeyOptions.await(name, "can't be wrapped", keys.settings().wrap(name, secret, wrap));
      change(
          file -> {
            if (file.keys().containsKey(name)) {
              throw new CommandFailure(
                  "%s has the name %s already: choose another.".formatted(keys.path(), name));
            }
            return List.of(line);
          });
      KeyId id = new EncryptionKey(secret).id();
      boolean isWrapped = line.kind() == Kind.WRAPPED;
      tell(
          "Added the key %s (id %s) to %s, %s. Copy the file to all brokers, and keep it in two other places: without it the records are gone."
              .formatted(name, id, keys.path(), isWrapped ? "wrapped" : "not wrapped"),
          Map.of("name", name, "id", id.toString(), "wrapped", isWrapped));
    }
  }

  @Command(
      name = "rewrap",
      description = {
        "Wraps all wrapped keys anew, after the wrapping key was rotated. The keys stay the same,",
        "so no segment changes."
      })
  static final class Rewrap extends Wrapping {
    @Override
    public void run() {
      List<KeyLine> rewrapped = new ArrayList<>();
      change(
          file -> {
            for (KeyLine line : file.keys().values()) {
              if (line.kind() == Kind.WRAPPED) {
                rewrapped.add(
                    KeyOptions.await(
                        line.name(),
                        "can't be wrapped anew, so nothing was changed",
                        keys.settings().rewrap(line, wrap)));
              }
            }
            if (rewrapped.isEmpty()) {
              throw new CommandFailure("There are no wrapped keys in " + keys.path() + ".");
            }
            return rewrapped;
          });
      List<String> names = rewrapped.stream().map(KeyLine::name).toList();
      tell(
          "Wrapped anew in %s: %s. Copy the file to all brokers before you disable the old wrapping key."
              .formatted(keys.path(), String.join(", ", names)),
          Map.of("rewrapped", names));
    }
  }

  @Command(
      name = "erase",
      description = {
        "Throws a key away and keeps its id, so that readers pass over its records. They are gone",
        "for good once no copy of the file has the key. At a terminal, it asks first."
      })
  static final class Erase extends OnFile {
    @Parameters(paramLabel = "NAME", description = "The key.")
    private String name;

    @Option(
        names = "--id",
        paramLabel = "ID",
        description = "The key's id from 'milena log keys', if it can't be unwrapped any more.")
    private String givenId;

    @Option(names = "--yes", description = "Don't ask.")
    private boolean isSure;

    @Override
    public void run() {
      String id = id(keys.line(keys.read(), name));
      confirm();
      change(file -> List.of(new KeyLine(name, Kind.ERASED, id)));
      tell(
          "Erased the key %s (id %s) in %s. Do the same on all brokers, and in every copy of the file."
              .formatted(name, id, keys.path()),
          Map.of("name", name, "id", id));
    }

    /** A wrong id would leave readers waiting, so a given one counts only if the key is lost. */
    private String id(KeyLine line) {
      if (line.kind() == Kind.ERASED) {
        return givenId == null ? line.text() : givenId;
      }
      try {
        return keys.key(name).id().toString();
      } catch (CommandFailure e) {
        if (givenId == null) {
          throw new CommandFailure(e.getMessage() + " If it is gone, give its id with --id.");
        }
        return givenId;
      }
    }

    private void confirm() {
      if (Terminal.isPresent() && !isSure) {
        String answer =
            System.console()
                .readLine(
                    "Nobody can read the records of %s afterwards. To erase it, type its name: ",
                    name);
        if (!name.equals(answer)) {
          throw new CommandFailure("Nothing was erased.");
        }
      }
    }
  }
}
