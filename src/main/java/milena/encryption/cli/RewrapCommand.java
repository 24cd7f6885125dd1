package milena.encryption.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import milena.cli.client.CommandFailure;
import milena.cli.client.UsageError;
import milena.encryption.runtime.KeyLine;
import milena.encryption.runtime.KeyLine.Kind;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Wraps the keys in the key file with the current wrapping key of the KMS. */
@Command(
    name = "rewrap",
    description = {
      "Wraps plain keys, and wraps the wrapped keys with the newest version of their wrapping key.",
      "The keys stay the same, so no segment changes."
    })
final class RewrapCommand extends KeyFileCommand {
  @Parameters(paramLabel = "NAME", arity = "0..*", description = "The keys (default: all).")
  private List<String> only = List.of();

  @Mixin private Wrapping wrapping;

  @Override
  public void run() {
    if (wrapping.vaultKey.isPresent() && only.isEmpty()) {
      throw new UsageError("With --wrapping-key, name the keys to wrap.");
    }
    List<KeyLine> rewrapped = new ArrayList<>();
    change(
        file -> {
          only.forEach(name -> keys.line(file, name));
          for (KeyLine line : file.keys().values()) {
            if ((line.kind() == Kind.WRAPPED || line.kind() == Kind.PLAIN)
                && (only.isEmpty() || only.contains(line.name()))) {
              rewrapped.add(
                  KeyOptions.await(
                      line.name(),
                      "can't be wrapped, so nothing was changed",
                      keys.settings().rewrap(line, wrapping.command, wrapping.vaultKey)));
            }
          }
          if (rewrapped.isEmpty()) {
            throw new CommandFailure("There are no keys to wrap in " + keys.path() + ".");
          }
          return rewrapped;
        });
    List<String> names = rewrapped.stream().map(KeyLine::name).toList();
    tell(
        "Wrapped in %s: %s. Copy the file to all brokers, and replace its safe copies, before you disable an old wrapping key. 'milena keys status' shows each broker's version."
            .formatted(keys.path(), String.join(", ", names)),
        Map.of("rewrapped", names));
  }
}
