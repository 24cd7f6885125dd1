package milena.common.config;

import java.util.List;

/** Signals an invalid configuration. The message has one line for each error. */
public final class SettingsException extends RuntimeException {
  private final transient List<String> problems;

  public SettingsException(List<String> problems) {
    super(String.join("\n", problems));
    this.problems = List.copyOf(problems);
  }

  public SettingsException(String problem) {
    this(List.of(problem));
  }

  /** The errors, each a message that names the setting. */
  public List<String> problems() {
    return problems;
  }
}
