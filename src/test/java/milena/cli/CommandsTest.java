package milena.cli;

import static org.junit.Assert.assertEquals;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import milena.cli.client.ClientCommand;
import milena.cli.client.ClientOptions;
import milena.cli.client.CommandGroup;
import milena.cli.client.Destructive;
import milena.cli.client.OutputCommand;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** Checks the commands' declarations and their reference page, without running a command. */
public class CommandsTest extends JUnitSuite {
  private static final Path REFERENCE = Path.of("docs/reference/commands.md");
  private static final String MARKER = "<!-- generated: commands -->";

  @Test
  public void kafkasSpellingsMeanTheSame() {
    Map.of(
            "topic list --bootstrap-server a:1 --command-config f",
                "topics list -b a:1 --client-config f",
            "topics --partitions 3 --create --topic a --topic=b", "topics create a b -p 3",
            "topics -b a:1 describe --topic list", "topics describe list",
            "topics --describe --topic delete", "topics describe delete",
            "group --reset-offsets --topic t --to 1 --group g",
                "groups reset-offsets g -t t --to 1",
            "produce -k k --topic=t value", "produce t value -k k",
            "topics delete --topic a -- --topic b", "topics delete a -- --topic b")
        .forEach((kafkas, ours) -> assertEquals(kafkas, parsed(ours), parsed(kafkas)));
  }

  @Test
  public void ambiguousSpellingsAreRejected() {
    for (String line :
        List.of(
            "topics --list --delete --topic t",
            "groups describe g --group h",
            "produce victim --topic t",
            "produce --topic victim --topic t",
            "produce --topic=victim -k k --topic=t",
            "topics delete t --topic",
            "topics describe --topic=-t")) {
      Assert.assertThrows(line, CommandLine.ParameterException.class, () -> parsed(line));
    }
  }

  private static List<String> parsed(String line) {
    String[] words = line.split(" ");
    ParseResult result = Main.commandLine(words).parseArgs(words);
    while (result.hasSubcommand()) {
      result = result.subcommand();
    }
    List<String> parts = new ArrayList<>(List.of(result.commandSpec().qualifiedName()));
    result.commandSpec().args().forEach(each -> parts.add(String.valueOf(each.<Object>getValue())));
    return parts;
  }

  @Test
  public void aClusterCommandThatAsksForConfirmationNamesItsCluster() {
    Set<String> silent =
        all(Main.commandLine().getCommandSpec())
            .filter(
                each ->
                    each.userObject() instanceof ClientCommand && each.findOption("--yes") != null)
            .filter(each -> !each.userObject().getClass().isAnnotationPresent(Destructive.class))
            .map(CommandSpec::qualifiedName)
            .collect(Collectors.toSet());
    assertEquals(
        "these only read",
        Set.of("milena backup", "milena mirror verify", "milena mirror wait"),
        silent);
  }

  @Test
  public void theReferenceIsUpToDate() throws IOException {
    String actual = Files.readString(REFERENCE);
    StringBuilder page =
        new StringBuilder(actual.substring(0, actual.indexOf(MARKER)) + MARKER + "\n");
    CommandSpec root = Main.commandLine().getCommandSpec();
    page.append("\n## milena\n").append(help(root));
    page.append("\n## Common options\n").append(commonOptions(root));
    all(root).skip(1).forEach(command -> page.append(section(command)));
    if (Boolean.getBoolean("docs.regenerate")) {
      Files.writeString(REFERENCE, page);
    } else {
      assertEquals(
          REFERENCE
              + " is out of date. Regenerate it: mvn test -Dtest=CommandsTest -Ddocs.regenerate=true",
          page.toString().lines().toList(),
          actual.lines().toList());
    }
  }

  private static String commonOptions(CommandSpec root) {
    CommandSpec list =
        root.subcommands().get("groups").getSubcommands().get("list").getCommandSpec();
    CommandLine.Help help = sized(list).commandLine().getHelp();
    return block(help.optionList());
  }

  /** Names the common options instead of repeating their help. */
  private static String section(CommandSpec command) {
    List<OptionSpec> common = command.options().stream().filter(CommandsTest::isCommon).toList();
    common.forEach(command::remove);
    command.usageMessage().exitCodeListHeading("").exitCodeList(Map.of());
    String names =
        common.stream()
            .filter(
                each -> !each.usageHelp() && !each.versionHelp() && command.subcommands().isEmpty())
            .map(
                each ->
                    "`"
                        + Stream.of(each.names())
                            .filter(name -> name.startsWith("--"))
                            .findFirst()
                            .orElseThrow()
                        + "`")
            .sorted()
            .collect(Collectors.joining(", "));
    return "\n%s %s\n%s%s"
        .formatted(
            command.parent().parent() == null ? "##" : "###",
            command.qualifiedName().substring("milena ".length()),
            help(command),
            names.isEmpty() ? "" : "\nCommon options: " + names + ".\n");
  }

  private static boolean isCommon(OptionSpec option) {
    return option.usageHelp()
        || option.versionHelp()
        || option.userObject() instanceof Field field
            && (ClientOptions.class.isAssignableFrom(field.getDeclaringClass())
                || Set.of(OutputCommand.class, CommandGroup.class)
                    .contains(field.getDeclaringClass()));
  }

  private static String help(CommandSpec command) {
    return block(sized(command).commandLine().getUsageMessage(Ansi.OFF));
  }

  private static CommandSpec sized(CommandSpec command) {
    command.usageMessage().autoWidth(false).width(110);
    command.commandLine().setColorScheme(CommandLine.Help.defaultColorScheme(Ansi.OFF));
    return command;
  }

  private static String block(String text) {
    return "\n```text\n"
        + text.lines().map(String::stripTrailing).collect(Collectors.joining("\n"))
        + "\n```\n";
  }

  private static Stream<CommandSpec> all(CommandSpec command) {
    return Stream.concat(
        Stream.of(command),
        command.subcommands().values().stream()
            .distinct()
            .flatMap(each -> all(each.getCommandSpec())));
  }
}
