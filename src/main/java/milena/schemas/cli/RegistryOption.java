package milena.schemas.cli;

import static java.util.function.Predicate.not;

import java.util.Optional;
import java.util.Properties;
import java.util.function.Consumer;
import milena.cli.client.ClientOptions;
import milena.cli.client.ClusterOptions;
import milena.cli.client.UsageError;
import picocli.CommandLine.Option;

/** Adds {@code --registry} to a command, as a picocli mixin. */
public final class RegistryOption {
  /** The registry of {@code milena dev}. */
  static final String DEFAULT_URL = "http://127.0.0.1:8081";

  @Option(
      names = "--registry",
      paramLabel = "URL",
      description =
          "The schema registry: http[s]://[USER:PASSWORD@]HOST:PORT (default: that of the profile, --client-config or $MILENA_REGISTRY).")
  private String url;

  /** Takes the option if it was given before the subcommand. */
  void complete(RegistryOption parent) {
    url = url == null ? parent.url : url;
  }

  /** Returns the URL from the option, or else from the client's settings or the environment. */
  Optional<String> url(ClientOptions client) {
    return Optional.ofNullable(url)
        .filter(not(String::isEmpty))
        .or(
            () ->
                client.address(
                    "--registry", "MILENA_REGISTRY", "schema.registry.url", (one, other) -> false))
        .filter(not(String::isBlank));
  }

  /** Returns the TLS settings and credentials for the registry of {@link #url}. */
  Properties settings(ClientOptions client) {
    return url == null || url.isEmpty() ? client.fileSettings() : client.explicitSettings();
  }

  /**
   * As {@link #url}, with the local registry as the default.
   *
   * @throws UsageError if the client's settings name a cluster, whose registry may be another one
   */
  String urlOrDefault(ClientOptions client, Consumer<String> warn) {
    Optional<String> named = url(client);
    if (named.isEmpty() && client.fileNamesCluster()) {
      throw new UsageError(
          "There is a cluster in %s, but not its registry. Add schema.registry.url, or give --registry."
              .formatted(client.source()));
    }
    if (named.isEmpty()) {
      client.requireNoProfile("--registry");
    }
    if (named.isEmpty() && System.getenv(ClusterOptions.VARIABLE) != null) {
      warn.accept(
          "Using the registry at %s: %s doesn't select a registry. Set MILENA_REGISTRY to choose one."
              .formatted(DEFAULT_URL, ClusterOptions.VARIABLE));
    }
    return named.orElse(DEFAULT_URL);
  }
}
