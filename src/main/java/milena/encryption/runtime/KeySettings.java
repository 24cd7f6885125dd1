package milena.encryption.runtime;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import milena.common.StartFailure;
import milena.common.config.ConfigProviders;
import milena.common.config.LocalConfig;
import milena.common.config.SettingsException;
import milena.common.threads.GuardedCalls;
import milena.common.threads.GuardedCalls.Option;
import milena.common.threads.Threads;
import milena.record.EncryptionKey;
import org.apache.kafka.common.config.provider.EnvVarConfigProvider;

/**
 * Reads the {@code milena.encryption} settings, and resolves referenced and wrapped keys through
 * config providers and the KMS. This class is thread-safe.
 *
 * <p>Its futures fail only with a {@link KeyFailure}.
 */
public final class KeySettings {
  public static final String KEY_FILE = "milena.encryption.key-file";
  public static final String UNWRAP = "milena.encryption.unwrap";
  public static final String TOKEN_FILE = "milena.encryption.token-file";

  private static final String PROVIDERS = "config.providers";

  /** Limits the concurrent calls to config providers and the KMS. Further calls queue. */
  private static final int THREADS = 8;

  private final Optional<Path> file;
  private final Optional<Kms> kms;
  private final ConfigProviders providers;
  private final GuardedCalls calls = guard(Kms.TIMEOUT_MS);

  /**
   * @param kafkas Kafka's settings, with {@code config.providers}
   * @throws StartFailure when a setting is wrong. No file is read and no KMS is asked
   */
  public KeySettings(LocalConfig local, Map<String, String> kafkas) {
    this.file = path(local, KEY_FILE);
    this.providers = withEnv(kafkas);
    String unwrap = local.text(UNWRAP).strip();
    try {
      this.kms =
          unwrap.isEmpty()
              ? Optional.empty()
              : Optional.of(Kms.of(unwrap, path(local, TOKEN_FILE)));
    } catch (KeyFailure e) {
      throw new StartFailure(UNWRAP + ": " + e.getMessage() + ".");
    }
  }

  private static Optional<Path> path(LocalConfig local, String setting) {
    String text = local.text(setting).strip();
    try {
      return text.isEmpty() ? Optional.empty() : Optional.of(Path.of(text).toAbsolutePath());
    } catch (InvalidPathException e) {
      throw new StartFailure(setting + ": " + e.getReason() + ".");
    }
  }

  /** In a key file, {@code env} needs no configuration. */
  private static ConfigProviders withEnv(Map<String, String> kafkas) {
    Map<String, String> settings = new HashMap<>(ConfigProviders.of(kafkas).settings());
    if (settings.putIfAbsent(PROVIDERS + ".env.class", EnvVarConfigProvider.class.getName())
        == null) {
      settings.merge(PROVIDERS, "env", (others, env) -> others + "," + env);
    }
    return new ConfigProviders(settings);
  }

  public Optional<Path> file() {
    return file;
  }

  public boolean hasKms() {
    return kms.isPresent();
  }

  public boolean hasVault() {
    return kms.orElse(null) instanceof VaultKms;
  }

  /**
   * Keeps the token alive. Only with {@link #hasVault}.
   *
   * @param sample shows whether a token works that lacks Vault's default policy
   */
  CompletableFuture<VaultToken> renewToken(Optional<KeyLine> sample) {
    return redacted(
        calls,
        () -> {
          try {
            return ((VaultKms) kms.orElseThrow()).renewToken();
          } catch (KeyFailure e) {
            unwrap(sample.orElseThrow(() -> e));
            return VaultToken.LASTING;
          }
        });
  }

  /** The key of a line that is not erased. */
  public CompletableFuture<EncryptionKey> open(KeyLine line) {
    return redacted(calls, () -> new EncryptionKey(secret(line)));
  }

  private byte[] secret(KeyLine line) throws Exception {
    return switch (line.kind()) {
      case PLAIN -> KeyLine.secret(line.text(), "the file");
      case REFERENCE -> KeyLine.secret(resolve(line.text()), line.text());
      case WRAPPED -> unwrap(line);
      case ERASED -> throw new KeyFailure("it is erased");
    };
  }

  private String resolve(String reference) {
    try {
      return providers.resolve(Map.of("key", reference)).get("key");
    } catch (SettingsException e) {
      throw new KeyFailure(PROVIDERS + " has no value for " + reference);
    }
  }

  private byte[] unwrap(KeyLine line) throws Exception {
    byte[] secret =
        kms.orElseThrow(() -> new KeyFailure("it is wrapped, and " + UNWRAP + " is not set"))
            .unwrap(line.name(), line.text());
    if (secret == null || secret.length != EncryptionKey.SECRET_BYTES) {
      throw new KeyFailure("the KMS did not return " + EncryptionKey.SECRET_BYTES + " bytes");
    }
    return secret;
  }

  /**
   * The line for a secret: wrapped by the command or else by Vault, and in plaintext without
   * either.
   *
   * @param command wraps a key, as that of {@code exec:} unwraps it
   * @param wrappingKey names a key in Vault other than that of {@link #UNWRAP}
   */
  public CompletableFuture<KeyLine> wrap(
      String name, byte[] secret, Optional<String> command, Optional<String> wrappingKey) {
    return redacted(calls, () -> wrapped(name, secret, command, wrappingKey));
  }

  /** A plain or wrapped line, wrapped by the command or else by Vault. */
  public CompletableFuture<KeyLine> rewrap(
      KeyLine line, Optional<String> command, Optional<String> wrappingKey) {
    return redacted(
        calls,
        () -> {
          if (command.isEmpty() && !hasVault()) {
            throw new KeyFailure(UNWRAP + " names no Vault, and there is no command that wraps");
          }
          if (command.isEmpty() && wrappingKey.isEmpty() && line.kind() == KeyLine.Kind.WRAPPED) {
            return wrappedLine(line.name(), ((VaultKms) kms.orElseThrow()).rewrap(line.text()));
          }
          return wrapped(line.name(), secret(line), command, wrappingKey);
        });
  }

  /** Wraps a key and verifies the result, since a key that can't be unwrapped is lost. */
  private KeyLine wrapped(
      String name, byte[] secret, Optional<String> command, Optional<String> wrappingKey)
      throws Exception {
    if (wrappingKey.isPresent() && (command.isPresent() || !hasVault())) {
      throw new KeyFailure("only Vault has named wrapping keys; a command gets the key's name");
    }
    String base64 = Base64.getEncoder().encodeToString(secret);
    KeyLine line;
    if (command.isPresent()) {
      line = wrappedLine(name, new CommandKms(command.get()).run(name, base64));
    } else if (kms.orElse(null) instanceof VaultKms vault) {
      line = wrappedLine(name, vault.wrap(base64, wrappingKey));
    } else {
      line = new KeyLine(name, KeyLine.Kind.PLAIN, base64);
    }
    if (!Arrays.equals(secret(line), secret)) {
      throw new KeyFailure("unwrapping gives another key than was wrapped");
    }
    return line;
  }

  private static KeyLine wrappedLine(String name, String text) {
    if (text.lines().count() != 1) {
      throw new KeyFailure("the wrapped key is not one line of text");
    }
    return new KeyLine(name, KeyLine.Kind.WRAPPED, text);
  }

  static GuardedCalls guard(int timeoutMs) {
    ThreadPoolExecutor threads =
        Threads.pool(THREADS, Integer.MAX_VALUE, task -> Threads.daemon("milena-keys", task));
    threads.setKeepAliveTime(1, TimeUnit.SECONDS); // nothing shuts this pool down
    return new GuardedCalls(
        threads, Duration.ofMillis(timeoutMs), Set.of(Option.INTERRUPT, Option.EXCLUDE_QUEUE_TIME));
  }

  /** Turns each failure into a {@link KeyFailure}, since other exceptions may contain secrets. */
  static <T> CompletableFuture<T> redacted(GuardedCalls calls, Callable<T> call) {
    CompletableFuture<T> result = new CompletableFuture<>();
    calls
        .call(call)
        .whenComplete(
            (value, failure) -> {
              if (failure == null) {
                result.complete(value);
              } else {
                result.completeExceptionally(KeyFailure.of(failure, calls.timeout()));
              }
            });
    return result;
  }
}
