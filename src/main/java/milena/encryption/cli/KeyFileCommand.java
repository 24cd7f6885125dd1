package milena.encryption.cli;

import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import milena.cli.client.CommandFailure;
import milena.cli.client.OutputCommand;
import milena.cli.client.UsageError;
import milena.common.config.LogConfig;
import milena.encryption.runtime.KeyFailure;
import milena.encryption.runtime.KeyFile;
import milena.encryption.runtime.KeyLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Provides the options and file handling of the commands that change a key file. */
abstract class KeyFileCommand extends OutputCommand {
  @Mixin KeyOptions keys;

  /** The options of the commands that wrap keys. */
  static final class Wrapping {
    @Option(
        names = "--wrap",
        paramLabel = "COMMAND",
        description = {
          "Wraps a key for exec: or a class. It gets the key's name as an argument and the key in",
          "Base64 on standard input, and prints one line. Vault needs none."
        })
    Optional<String> command = Optional.empty();

    @Option(
        names = "--wrapping-key",
        paramLabel = "KEY",
        description = "The transit key in Vault to wrap with, instead of the one in the URL.")
    Optional<String> vaultKey = Optional.empty();
  }

  static void requireName(String name) {
    if (!name.matches(LogConfig.KEY_NAME)) {
      throw new UsageError("A key's name has up to 100 letters, digits, '.', '_' and '-'.");
    }
  }

  /** The line for an erased key that has no name of its own. */
  static KeyLine erasedLine(String id) {
    return new KeyLine("erased-" + id, KeyLine.Kind.ERASED, id);
  }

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
}
