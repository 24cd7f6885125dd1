package milena.cli;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Parses the options of {@code start} without picocli, whose reflection costs a tenth of a node's
 * startup time. Help requests and usage errors are left to picocli.
 *
 * @param file the last value of {@code --config}
 * @param settings the values of {@code --set}
 */
record PlainArguments(Optional<Path> file, Map<String, String> settings) {
  /** Empty if there is anything but {@code start} and these options, each with a value. */
  static Optional<PlainArguments> read(String[] arguments) {
    if (arguments.length == 0 || !arguments[0].equals("start")) {
      return Optional.empty();
    }
    String file = null;
    Map<String, String> settings = new LinkedHashMap<>();
    for (int i = 1; i < arguments.length; i++) {
      String[] option = arguments[i].split("=", 2);
      if (option.length == 1 && i + 1 == arguments.length) {
        return Optional.empty();
      }
      String value = option.length == 1 ? arguments[++i] : option[1];
      int assign = value.indexOf('=');
      if (option[0].equals("--set") && assign > 0) {
        settings.put(value.substring(0, assign), value.substring(assign + 1));
      } else if (option[0].equals("--config")) {
        file = value;
      } else {
        return Optional.empty();
      }
    }
    return Optional.of(new PlainArguments(Optional.ofNullable(file).map(Path::of), settings));
  }
}
