package milena.node.settings;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import milena.common.config.BrokerConfig;
import milena.common.config.Setting;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs warnings about the settings, each once. */
public final class SettingsWarnings {
  private static final Logger LOG = LoggerFactory.getLogger("milena.node");

  private Set<String> warnings = Set.of();
  private Set<String> idle = Set.of();

  /** Logs what is new since the last call. */
  public synchronized void tell(BrokerConfig.Parsed settings) {
    Set<String> warningsNow = new LinkedHashSet<>(settings.warnings());
    Set<String> idleNow = new LinkedHashSet<>(idle(settings));
    warningsNow.stream().filter(each -> !warnings.contains(each)).forEach(LOG::warn);
    idleNow.stream().filter(each -> !idle.contains(each)).forEach(LOG::info);
    warnings = warningsNow;
    idle = idleNow;
  }

  /** One line for each setting without effect. */
  public static List<String> idle(BrokerConfig.Parsed settings) {
    return settings.idle().stream().map(SettingsWarnings::idle).toList();
  }

  private static String idle(Setting setting) {
    return setting.name() + " is accepted and has no effect: " + setting.note() + ".";
  }
}
