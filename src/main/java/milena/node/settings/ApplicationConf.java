package milena.node.settings;

import akka.event.Logging;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import milena.common.StartFailure;

/**
 * Reads an installation's {@code application.conf}, which supplies defaults for the node's settings
 * file. Only the command line names this file, so an embedded node never reads the application's
 * own.
 */
final class ApplicationConf {
  /** The setting or system property with its path. */
  private static final String PATH = "milena.application-conf";

  private static final String ROLES = "process.roles";

  private ApplicationConf() {}

  /**
   * Reads a node's file on top of {@code application.conf}, if there is one.
   *
   * @param file if it is {@code application.conf} itself, {@code config/server.properties} beside
   *     it is read, too
   * @throws StartFailure when either can't be read or parsed
   */
  static SettingsFile with(Optional<Path> file, Map<String, String> overrides) {
    Path path = Path.of(overrides.getOrDefault(PATH, System.getProperty(PATH, "")));
    if (!Files.isRegularFile(path)) {
      return read(file);
    }
    SettingsFile conf = readConf(path);
    boolean isWholeNode = conf.named().containsKey(ROLES);
    if (file.isEmpty() || !isSame(file.get(), path)) {
      // A whole node's directories and voters must not become those of another node.
      return isWholeNode ? read(file) : beneath(conf, file);
    }
    Path standard = path.resolveSibling("config/server.properties");
    if (!isWholeNode && Files.exists(standard)) {
      return beneath(conf, Optional.of(standard));
    } else if (!isWholeNode && !overrides.containsKey(ROLES)) {
      throw new StartFailure("There is no " + standard + ": name the settings file with --config.");
    }
    return conf;
  }

  private static SettingsFile read(Optional<Path> file) {
    return file.map(SettingsFile::read).orElse(SettingsFile.NONE);
  }

  /** Moves Akka's settings to where a node keeps them, and looks for mistyped names. */
  private static SettingsFile readConf(Path path) {
    SettingsFile conf = SettingsFile.read(path);
    Config akka = conf.hocon().withOnlyPath("akka").atKey("milena");
    Config hocon = conf.hocon().withoutPath("akka").withFallback(akka);
    List<String> names = hocon.entrySet().stream().map(Map.Entry::getKey).toList();
    names.forEach(name -> requireUsable(hocon, name));
    // Dispatchers have more settings than Milena's defaults name.
    List<String> warnings =
        Settings.unknown(names.stream().filter(name -> !name.contains("-dispatcher.")));
    return new SettingsFile(conf.named(), hocon, warnings);
  }

  /** Akka would ignore a wrong level, and meet a wrong dispatcher only within an actor. */
  private static void requireUsable(Config hocon, String name) {
    try {
      if (name.equals("milena.akka.loglevel")
          && Logging.levelFor(hocon.getString(name)).isEmpty()) {
        throw new ConfigException.BadValue(
            hocon.getValue(name).origin(), "loglevel", "write OFF, ERROR, WARNING, INFO or DEBUG");
      } else if (name.matches(".*-dispatcher\\..*(throughput|pool-size|parallelism-[a-z]+)")
          && !(name.endsWith(".fixed-pool-size") && hocon.getString(name).equals("off"))) {
        hocon.getNumber(name);
      }
    } catch (ConfigException e) {
      throw new StartFailure(e.getMessage(), e);
    }
  }

  private static SettingsFile beneath(SettingsFile conf, Optional<Path> file) {
    SettingsFile upper = read(file);
    Map<String, String> named = new TreeMap<>(conf.named());
    named.putAll(upper.named());
    List<String> warnings = new ArrayList<>(conf.warnings());
    Map<String, String> winning = upper.all();
    conf.all()
        .forEach(
            (name, value) -> {
              if (!value.equals(winning.getOrDefault(name, value))) {
                warnings.add(
                    name + " in application.conf has no effect: " + file.get() + " sets it");
              }
            });
    return new SettingsFile(named, upper.hocon().withFallback(conf.hocon()), warnings);
  }

  private static boolean isSame(Path file, Path other) {
    try {
      return Files.isSameFile(file, other);
    } catch (IOException missing) {
      return false;
    }
  }
}
