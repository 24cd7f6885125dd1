package milena.cli;

import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;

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
      PositionalParamSpec name = command.positionalParameters().get(0);
      String label = name.paramLabel();
      String option = "--" + label.toLowerCase(Locale.ROOT);
      if (NAME_LABELS.contains(label) && command.findOption(option) == null) {
        command.addOption(
            OptionSpec.builder(option)
                .type(String.class)
                .parameterConsumer((words, self, spec) -> requireName(option, name, words))
                .paramLabel(label)
                .description("The same as the argument " + label + ".")
                .build());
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

  /** Leaves the option's value to the parser, which then takes it as the argument. */
  private static void requireName(
      String option, PositionalParamSpec name, List<String> reversedWords) {
    CommandLine line = name.command().commandLine();
    if (reversedWords.isEmpty() || reversedWords.get(reversedWords.size() - 1).startsWith("-")) {
      throw new ParameterException(line, option + " needs a name");
    }
    if (!name.isMultiValue() && !name.stringValues().isEmpty()) {
      throw new ParameterException(
          line,
          "give only one %s: it is '%s', so leave out %s"
              .formatted(name.paramLabel(), name.stringValues().get(0), option));
    }
  }
}
