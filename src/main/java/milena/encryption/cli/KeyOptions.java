package milena.encryption.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import milena.cli.client.CommandFailure;
import milena.cli.client.UsageError;
import milena.common.StartFailure;
import milena.common.config.ConfigLayers;
import milena.common.config.SettingsException;
import milena.common.config.TierConfig;
import milena.common.config.TierStore;
import milena.encryption.runtime.KeyFile;
import milena.encryption.runtime.KeyLine;
import milena.encryption.runtime.KeySettings;
import milena.node.settings.Settings;
import milena.record.EncryptionKey;
import milena.record.KeyId;
import milena.record.Keys;
import picocli.CommandLine.Option;

/** Locates a key file and its KMS. Command-line options override a node's settings. */
public final class KeyOptions {
  @Option(names = "--key-file", paramLabel = "FILE", description = "The key file.")
  private Path keyFile;

  @Option(
      names = "--unwrap",
      paramLabel = "KMS",
      description = "The KMS that unwraps the keys: exec:COMMAND, vault:URL or a class name.")
  private String unwrap;

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description = "The file with Vault's token (default: $VAULT_TOKEN).")
  private Path tokenFile;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "A node's settings, as defaults for --key-file, --unwrap and --token-file.")
  private Path config;

  /** Null until a command needs them. */
  private KeySettings settings;

  /** Whether the user has said where keys are. */
  public boolean isGiven() {
    return keyFile != null || config != null;
  }

  KeySettings settings() {
    if (settings == null) {
      try {
        settings = settingsOf(nodeSettings(Map.of()));
      } catch (StartFailure e) {
        throw new CommandFailure(e.getMessage());
      }
    }
    return settings;
  }

  private static KeySettings settingsOf(Settings node) {
    return new KeySettings(node.local(), node.brokerSettings());
  }

  private Settings nodeSettings(Map<String, String> overrides) {
    Map<String, String> given = new HashMap<>(overrides);
    putIfGiven(given, KeySettings.KEY_FILE, keyFile);
    putIfGiven(given, KeySettings.UNWRAP, unwrap);
    putIfGiven(given, KeySettings.TOKEN_FILE, tokenFile);
    return settingsFile()
        .map(file -> Settings.read(file, given))
        .orElseGet(() -> Settings.of(given));
  }

  /**
   * Without --config, the file that {@code milena start} would read, unless its keys are others.
   */
  private Optional<Path> settingsFile() {
    Path standard = Path.of(System.getProperty("milena.application-conf", ""));
    return Optional.ofNullable(config)
        .or(() -> Optional.of(standard).filter(Files::isRegularFile).filter(this::hasSameKeyFile));
  }

  private boolean hasSameKeyFile(Path settingsFile) {
    try {
      return keyFile == null
          || settingsOf(Settings.read(settingsFile, Map.of()))
              .file()
              .filter(own -> own.normalize().equals(keyFile.toAbsolutePath().normalize()))
              .isPresent();
    } catch (StartFailure e) {
      return false;
    }
  }

  /** The node's log directories, if its settings are known. */
  List<Path> logDirectories() {
    if (settingsFile().isEmpty()) {
      return List.of();
    }
    ConfigLayers layers = ConfigLayers.of(nodeSettings(Map.of()).brokerSettings());
    List<String> named = layers.list("log.dirs");
    return (named.isEmpty() ? layers.list("log.dir") : named).stream().map(Path::of).toList();
  }

  /**
   * The remote storage at this address, reached with the node's endpoint and region; without an
   * address, that of {@code --config}.
   */
  public Optional<TierStore> store(Optional<String> address) {
    if (address.isEmpty() && config == null) {
      return Optional.empty();
    }
    Map<String, String> overrides =
        address.map(own -> Map.of(TierConfig.STORE, own)).orElse(Map.of());
    try {
      return TierStore.of(nodeSettings(overrides).brokerSettings());
    } catch (StartFailure | SettingsException e) {
      throw new CommandFailure(e.getMessage());
    }
  }

  private static void putIfGiven(Map<String, String> settings, String name, Object value) {
    if (value != null) {
      settings.put(name, value.toString());
    }
  }

  Path path() {
    return settings()
        .file()
        .orElseThrow(
            () ->
                new UsageError(
                    "Name the key file with --key-file, or a node's settings that name one with"
                        + " --config."));
  }

  /** Reads the key file, which must be valid. */
  KeyFile read() {
    try {
      KeyFile file = KeyFile.read(path());
      if (file.fault().isPresent()) {
        throw new CommandFailure("In " + path() + ", " + file.fault().get() + ".");
      }
      return file;
    } catch (IOException e) {
      throw new CommandFailure(path() + " can't be read", e);
    }
  }

  KeyLine line(KeyFile file, String name) {
    KeyLine line = file.keys().get(name);
    if (line == null) {
      throw new CommandFailure(path() + " has no key " + name + ".");
    }
    return line;
  }

  /**
   * The key of this name.
   *
   * @throws CommandFailure if it is not there or can't be unwrapped
   */
  public EncryptionKey key(String name) {
    return key(line(read(), name));
  }

  EncryptionKey key(KeyLine line) {
    return await(line.name(), "can't be loaded", settings().open(line));
  }

  /**
   * Returns all keys that can be loaded; none unless the options lead to a key file.
   *
   * @param complaints gets a message for each of the others
   */
  public Keys keys(Consumer<String> complaints) {
    if (!isGiven() || settings().file().isEmpty()) {
      return Keys.NONE;
    }
    Map<String, EncryptionKey> present = new HashMap<>();
    Map<String, KeyId> erased = new HashMap<>();
    for (KeyLine line : read().keys().values()) {
      try {
        if (line.kind() == KeyLine.Kind.ERASED) {
          erased.put(line.name(), line.erasedId());
        } else {
          present.put(line.name(), key(line));
        }
      } catch (CommandFailure e) {
        complaints.accept(e.getMessage());
      }
    }
    // As on a broker, an erased line doesn't count against another name's working key.
    present.values().forEach(key -> erased.values().removeIf(key.id()::equals));
    return new Keys(present, erased);
  }

  /**
   * Waits for a call of {@link KeySettings}.
   *
   * @param failure follows the key's name if the call fails
   */
  static <T> T await(String name, String failure, CompletableFuture<T> call) {
    try {
      return call.join();
    } catch (CompletionException e) {
      throw new CommandFailure(
          "The key %s %s: %s.".formatted(name, failure, e.getCause().getMessage()));
    }
  }
}
