package milena.cli;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.TypeConversionException;

/**
 * Lets commands be written as for Kafka's tools, where subcommands and names are options: {@code
 * topics --describe --topic orders} means {@code topics describe orders}.
 */
final class KafkaSpellings {
  private static final Set<String> NAME_LABELS = Set.of("TOPIC", "GROUP");

  private KafkaSpellings() {}

  /** Extends all commands below this one. */
  static void addTo(CommandSpec parent) {
    parent.subcommands().values().stream()
        .distinct()
        .forEach(each -> extend(each.getCommandSpec()));
  }

  private static void extend(CommandSpec command) {
    if (!command.subcommands().isEmpty()) {
      rewrite(command, words -> liftSubcommand(command.subcommands().keySet(), words));
      addTo(command);
    } else if (!command.positionalParameters().isEmpty()) {
      String label = command.positionalParameters().get(0).paramLabel();
      String option = "--" + label.toLowerCase(Locale.ROOT);
      if (NAME_LABELS.contains(label) && command.findOption(option) == null) {
        // The parser sees the option only if its value is missing or looks like an option.
        command.addOption(
            OptionSpec.builder(option)
                .type(String.class)
                .converters(
                    text -> {
                      throw new TypeConversionException("not a name");
                    })
                .paramLabel(label)
                .description("The same as the argument " + label + ".")
                .build());
        rewrite(command, words -> liftNames(option, words));
      }
    }
  }

  /** Changes the words after the command's name, before they are parsed. */
  private static void rewrite(CommandSpec command, Consumer<List<String>> change) {
    command.preprocessor(
        (stack, spec, argument, info) -> {
          Collections.reverse(stack);
          change.accept(stack);
          Collections.reverse(stack);
          return false;
        });
  }

  private static void liftSubcommand(Set<String> subcommands, List<String> words) {
    for (int i = 0; i < words.size() && !subcommands.contains(words.get(i)); i++) {
      if (words.get(i).startsWith("--") && subcommands.contains(words.get(i).substring(2))) {
        words.add(0, words.remove(i).substring(2));
        return;
      }
    }
  }

  /** The names go first, because that is the place of their argument. */
  private static void liftNames(String option, List<String> words) {
    List<String> names = new ArrayList<>();
    for (int i = 0; i < words.size() && !words.get(i).equals("--"); i++) {
      if (words.get(i).startsWith(option + "=")) {
        words.add(i + 1, words.get(i).substring(option.length() + 1));
        words.set(i, option);
      }
      if (words.get(i).equals(option)
          && i + 1 < words.size()
          && !words.get(i + 1).startsWith("-")) {
        names.add(words.remove(i + 1));
        words.remove(i--);
      }
    }
    words.addAll(0, names);
  }
}
