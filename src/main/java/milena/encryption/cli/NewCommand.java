package milena.encryption.cli;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import milena.cli.client.CommandFailure;
import milena.cli.client.Confirmation;
import milena.encryption.runtime.KeyFile;
import milena.encryption.runtime.KeyIdCheckpoint;
import milena.encryption.runtime.KeyLine;
import milena.encryption.runtime.KeyLine.Kind;
import milena.log.disk.LogFiles;
import milena.log.segment.BatchHeaders;
import milena.record.EncryptionKey;
import milena.record.KeyId;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Adds a random key to the key file. */
@Command(
    name = "new",
    description = {
      "Adds a random key. Creates the file if there is none, but asks first if the node already",
      "has encrypted records."
    })
final class NewCommand extends KeyFileCommand {
  @Parameters(paramLabel = "NAME", description = "The name that topic settings use for the key.")
  private String name;

  @Mixin private Wrapping wrapping;
  @Mixin private Confirmation confirmation;

  @Override
  public void run() {
    requireName(name);
    boolean creates = Files.notExists(keys.path());
    if (creates) {
      keys.logDirectories().stream()
          .filter(NewCommand::hasEncryptedRecords)
          .findFirst()
          .ifPresent(this::confirmNewFile);
    }
    byte[] secret = new byte[EncryptionKey.SECRET_BYTES];
    new SecureRandom().nextBytes(secret);
    KeyLine line =
        KeyOptions.await(
            name,
            "can't be wrapped",
            keys.settings().wrap(name, secret, wrapping.command, wrapping.vaultKey));
    change(file -> linesToAdd(file, line));
    KeyId id = new EncryptionKey(secret).id();
    boolean isWrapped = line.kind() == Kind.WRAPPED;
    tell(
        ("Added the key %s (id %s) to %s, %s. %s, and keep it in two other places: without"
                + " it the records are unreadable.")
            .formatted(
                name,
                id,
                keys.path(),
                isWrapped ? "wrapped" : "not wrapped",
                creates
                    ? "Created a new file with only this key: never overwrite an existing key file with it. Give it to brokers that have no key file yet"
                    : "Copy the file to all brokers"),
        Map.of("name", name, "id", id.toString(), "wrapped", isWrapped, "created", creates));
  }

  private void confirmNewFile(Path logDirectory) {
    confirmation.require(
        ("The key file %s does not exist, but %s has encrypted records. A new file would"
                + " lack their keys: put the key file back instead, unless it is permanently lost.")
            .formatted(keys.path(), logDirectory),
        name);
  }

  /** An erased key gives up its name, and keeps its id in a line of its own. */
  private List<KeyLine> linesToAdd(KeyFile file, KeyLine line) {
    KeyLine before = file.keys().get(name);
    if (before != null && before.kind() != Kind.ERASED) {
      throw new CommandFailure(
          "%s has the name %s already: choose another.".formatted(keys.path(), name));
    }
    if (line.kind() == Kind.PLAIN
        && file.keys().values().stream().anyMatch(each -> each.kind() == Kind.WRAPPED)) {
      throw new CommandFailure(
          ("%s has wrapped keys, and this key would be stored in plaintext. Name the KMS"
                  + " with --config or --unwrap, and add --wrap unless it is Vault.")
              .formatted(keys.path()));
    }
    return before == null ? List.of(line) : List.of(line, erasedLine(before.text()));
  }

  private static boolean hasEncryptedRecords(Path logDirectory) {
    try (Stream<Path> files = Files.walk(logDirectory, 2)) {
      return KeyIdCheckpoint.hasKeyIds(logDirectory)
          || files
              .filter(file -> file.toString().endsWith(LogFiles.LOG))
              .anyMatch(NewCommand::isEncrypted);
    } catch (IOException | UncheckedIOException e) {
      return false; // a node that has not started yet, or runs on another machine
    }
  }

  private static boolean isEncrypted(Path segment) {
    try (FileChannel file = FileChannel.open(segment)) {
      BatchHeaders headers = new BatchHeaders(file, 0, (int) file.size());
      while (headers.next()) {
        if (headers.header().hasData()) {
          return headers.header().isEncrypted();
        }
      }
      return false;
    } catch (IOException e) {
      return false; // retention has deleted it
    }
  }
}
