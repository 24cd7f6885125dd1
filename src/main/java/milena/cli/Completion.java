package milena.cli;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import milena.cli.client.KnownNames;
import milena.common.ClientText;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Reads an unfinished command line, and finds the candidates for its last word. */
final class Completion {
  private static final List<String> CONNECTION_OPTIONS =
      List.of("--bootstrap", "--profile", "--client-config");

  private final List<String> connection = new ArrayList<>();
  private final List<String> arguments = new ArrayList<>();
  private CommandSpec command;

  /** The option whose value comes next, or null. */
  private OptionSpec pending;

  Completion(CommandSpec root) {
    command = root;
  }

  /** Returns whole words, sorted. */
  List<String> candidates(List<String> words) {
    words.subList(0, words.size() - 1).forEach(this::read);
    String last = words.get(words.size() - 1);
    String option = last.startsWith("--") ? last.substring(0, last.indexOf('=') + 1) : "";
    if (!option.isEmpty()) {
      read(option.substring(0, option.length() - 1));
    }
    return all(last.substring(option.length())).stream()
        .map(each -> option + each)
        .filter(each -> each.startsWith(last) && each.equals(ClientText.escaped(each)))
        .sorted()
        .toList();
  }

  private void read(String word) {
    if (pending != null) {
      if (Stream.of(pending.names()).anyMatch(CONNECTION_OPTIONS::contains)) {
        connection.add(pending.longestName());
        connection.add(word.startsWith("~/") ? System.getenv("HOME") + word.substring(1) : word);
      }
      pending = null;
    } else if (word.startsWith("-")) {
      String[] parts = word.split("=", 2);
      OptionSpec option = command.optionsMap().get(parts[0]);
      pending = option == null || option.arity().max() == 0 ? null : option;
      if (pending != null && parts.length == 2) {
        read(parts[1]);
      }
    } else if (command.subcommands().containsKey(word)) {
      command = command.subcommands().get(word).getCommandSpec();
    } else {
      arguments.add(word);
    }
  }

  private Collection<String> all(String typed) {
    if (pending != null) {
      // The label of an ACL's topic or group is NAME.
      return valuesOf(pending, pending.longestName().substring(2));
    }
    if (typed.startsWith("-")) {
      return command.options().stream()
          .filter(option -> !option.hidden())
          .flatMap(option -> Stream.of(option.names()))
          .toList();
    }
    if (!command.subcommands().isEmpty()) {
      return command.subcommands().keySet();
    }
    // In 'configs show topic NAME', the first argument says what the second names.
    String kind = arguments.size() == 1 ? arguments.get(0) : "";
    return command.positionalParameters().stream()
        .filter(each -> each.index().contains(arguments.size()))
        .findFirst()
        .map(each -> valuesOf(each, kind))
        .orElse(List.of());
  }

  /**
   * @param kind what the argument names, if its label is only NAME
   */
  private Collection<String> valuesOf(ArgSpec argument, String kind) {
    if (argument.completionCandidates() != null) {
      List<String> values = new ArrayList<>();
      argument.completionCandidates().forEach(values::add);
      return values;
    }
    String label = argument.paramLabel().replaceAll("^(FROM|TO)_|\\[.*", "");
    return switch (label.equals("NAME") ? kind : label) {
      case "TOPIC", "topic" -> KnownNames.topics(connection);
      case "GROUP", "group" -> KnownNames.groups(connection);
      case "PROFILE" -> KnownNames.profiles();
      default -> List.of();
    };
  }
}
