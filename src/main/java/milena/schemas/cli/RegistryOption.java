package milena.schemas.cli;

import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** Adds {@code --registry} to a command, as a picocli mixin. */
public final class RegistryOption {
  @Option(
      names = "--registry",
      paramLabel = "URL",
      description =
          "The schema registry: http[s]://[USER:PASSWORD@]HOST:PORT (default $MILENA_REGISTRY).")
  private String url;

  /** Takes the option if it was given before the subcommand. */
  void complete(RegistryOption parent) {
    url = url == null ? parent.url : url;
  }

  /** Returns the URL from the option, the environment or the client's settings, in this order. */
  Optional<String> url(Properties client) {
    String configured = client.getProperty("schema.registry.url", "").strip();
    return Stream.of(url, System.getenv("MILENA_REGISTRY"), configured)
        .filter(each -> each != null && !each.isEmpty())
        .findFirst();
  }
}
