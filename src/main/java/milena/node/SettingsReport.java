package milena.node;

import java.util.List;

/**
 * Holds the result of checking a node's settings.
 *
 * @param problems errors that prevent a start, one line each
 * @param warnings settings without effect and likely mistakes, one line each
 */
public record SettingsReport(List<String> problems, List<String> warnings) {
  public SettingsReport {
    problems = List.copyOf(problems);
    warnings = List.copyOf(warnings);
  }
}
