package milena.cli.client;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import milena.common.TextInput;
import milena.common.config.SettingUnits;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Holds the options that clients of a cluster and of a schema registry have in common. */
public class ClientOptions {
  static final String SERVERS = "bootstrap.servers";
  static final String CONTROLLERS = "bootstrap.controllers";

  /** Kafka's clients overflow a 32-bit number of milliseconds above this. */
  private static final int TIMEOUT_S_MAX = 1_000_000;

  @Option(
      names = "--profile",
      paramLabel = "PROFILE",
      description =
          "A cluster of 'milena profiles' (default: $MILENA_PROFILE, or the current one).")
  private String profile;

  @Option(
      names = {"--client-config", "--command-config"},
      paramLabel = "FILE",
      description = "Properties file with Kafka client settings, such as TLS and SASL.")
  private Path file;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      converter = TimeoutConverter.class,
      description =
          "How long to wait for a response (default 30). If given, also for a closed port to open.")
  private Integer timeoutSeconds;

  /** Tests replace it. */
  Map<String, String> environment = System.getenv();

  /** The file is read only once, because it may be a pipe. */
  private Properties settings;

  /** Reads a number of seconds, or a duration such as 60s or 5m. */
  static final class TimeoutConverter implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      String amount = text.replaceFirst("^\\+", "");
      try {
        return amount.matches("-?\\d{1,9}")
            ? Integer.parseInt(amount)
            : (int) Math.min(Integer.MAX_VALUE, SettingUnits.duration(amount, "s"));
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(e.getMessage());
      }
    }
  }

  /** Fills in options that were given before the subcommand. */
  public void complete(ClientOptions noun) {
    profile = profile == null ? noun.profile : profile;
    file = file == null ? noun.file : file;
    timeoutSeconds = timeoutSeconds == null ? noun.timeoutSeconds : timeoutSeconds;
  }

  boolean hasTimeout() {
    return timeoutSeconds != null;
  }

  public int timeoutSeconds() {
    return timeoutSeconds(30);
  }

  /**
   * @param otherwise the timeout if the command line has none
   * @throws UsageError when the timeout is out of range
   */
  public int timeoutSeconds(int otherwise) {
    if (timeoutSeconds == null) {
      return otherwise;
    }
    if (timeoutSeconds < 1 || timeoutSeconds > TIMEOUT_S_MAX) {
      throw new UsageError("--timeout must be from 1 to " + TIMEOUT_S_MAX + " seconds.");
    }
    return timeoutSeconds;
  }

  /** Returns a copy of the settings of {@code --client-config}, or of the profile. */
  public Properties fileSettings() {
    if (settings == null) {
      if (profile != null && file != null) {
        throw new UsageError("Give --profile or --client-config, not both.");
      }
      settings =
          Optional.ofNullable(profile)
              .or(this::implicitProfile)
              .map(new Profiles(environment)::settings)
              .orElseGet(() -> read(file));
    }
    return (Properties) settings.clone();
  }

  /**
   * Returns the settings for an address on the command line. The current profile's credentials are
   * not meant for that address.
   */
  public Properties explicitSettings() {
    return profile == null && file == null ? new Properties() : fileSettings();
  }

  /** Whether the command line says where to connect, so that the current profile doesn't apply. */
  boolean isExplicit() {
    return profile != null || file != null;
  }

  boolean isChosenByCurrentProfile() {
    return implicitProfile().isPresent();
  }

  private Optional<String> implicitProfile() {
    return isExplicit() ? Optional.empty() : new Profiles(environment).selected();
  }

  /** Names the origin of {@link #fileSettings}, for messages. */
  public String source() {
    if (profile != null) {
      return "the profile " + profile;
    }
    String form =
        environment.containsKey(Profiles.VARIABLE)
            ? "the profile %s of " + Profiles.VARIABLE
            : "the current profile %s";
    return implicitProfile()
        .map(form::formatted)
        .orElse(file == null ? "--client-config" : "" + file);
  }

  /**
   * Must pass before a command falls back to a local address, which nobody expects while a profile
   * is current.
   *
   * @param option the option that gives the address
   */
  public void requireNoProfile(String option) {
    Optional<String> selected =
        Optional.ofNullable(profile).or(new Profiles(environment)::selected);
    if (selected.isPresent()) {
      throw new UsageError(
          file == null
              ? "The profile %s lacks this address. Give %s.".formatted(selected.get(), option)
              : "%s replaces the profile %s, but has no address. Give %s."
                  .formatted(file, selected.get(), option));
    }
  }

  /**
   * Chooses between an address in the environment and one in {@link #fileSettings}. Only {@code
   * --profile} wins a conflict, because a forgotten variable would send the command to the wrong
   * cluster. For the same reason, the variable never supplies an address that a profile lacks.
   *
   * @param option the option that overrides both
   * @param areSame tells whether two addresses without a common server lead to the same cluster
   * @return empty if neither is set
   * @throws UsageError if the two may lead to different clusters
   */
  public Optional<String> address(
      String option, String variable, String setting, BiPredicate<String, String> areSame) {
    String inEnvironment = profile == null ? environment.get(variable) : null;
    String inFile = fileSettings().getProperty(setting);
    if (servers(inFile).isEmpty() && implicitProfile().isEmpty()) {
      return Optional.ofNullable(inEnvironment == null ? inFile : inEnvironment);
    }
    // The comparison logs in at both addresses, so it is not for a profile's credentials.
    if (!servers(inEnvironment).isEmpty()
        && Collections.disjoint(servers(inEnvironment), servers(inFile))
        && (file == null || !areSame.test(inEnvironment, inFile))) {
      throw new UsageError(
          "%s is %s, but %s in %s is %s. Choose with %s, or unset the variable."
              .formatted(
                  variable,
                  String.join(",", servers(inEnvironment)),
                  setting,
                  source(),
                  servers(inFile).isEmpty() ? "not set" : String.join(",", servers(inFile)),
                  file == null ? "--profile or " + option : option));
    }
    return Optional.ofNullable(inFile).map(String::strip);
  }

  /** Splits a list of addresses, and drops the credentials and trailing slashes of URLs. */
  static List<String> servers(String addresses) {
    return Stream.ofNullable(addresses)
        .flatMap(all -> Stream.of(all.replaceAll("(^|//)[^/]*@", "$1").split(",")))
        .map(each -> each.strip().replaceAll("/+$", "").toLowerCase(Locale.ROOT))
        .filter(each -> !each.isEmpty())
        .toList();
  }

  /** Whether {@link #fileSettings} has the address of a cluster. */
  public boolean fileNamesCluster() {
    return !addressSettings().isEmpty();
  }

  /** The file's settings that name a cluster, including librdkafka's and misspelt ones. */
  List<String> addressSettings() {
    return fileSettings().stringPropertyNames().stream()
        .filter(name -> name.matches("bootstrap[._-]?(server|controller).*|metadata.broker.list"))
        .sorted()
        .toList();
  }

  /** Reads a file of client settings; null gives no settings. */
  public static Properties read(Path file) {
    try {
      return file == null
          ? new Properties()
          : TextInput.of(Files.readAllBytes(file), StandardCharsets.UTF_8).properties();
    } catch (IOException e) {
      throw new CommandFailure("The client settings in " + file + " can't be read", e);
    }
  }
}
