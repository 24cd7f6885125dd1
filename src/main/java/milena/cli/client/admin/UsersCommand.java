package milena.cli.client.admin;

import static milena.cli.client.Results.await;

import java.io.Console;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import milena.cli.client.ClientCommand;
import milena.cli.client.ClusterCommandGroup;
import milena.cli.client.CommandFailure;
import milena.cli.client.Destructive;
import milena.cli.client.ResultTable;
import milena.cli.client.UsageError;
import milena.common.TextInput;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.admin.UserScramCredentialsDescription;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists, sets and deletes SCRAM credentials. */
@Command(
    name = "users",
    description = "Lists, adds and deletes SCRAM users.",
    synopsisSubcommandLabel = "(list | set | delete)",
    footer = {
      "",
      "Examples:",
      "  milena users set alice                 (asks for the password)",
      "  milena users set alice < password.txt  (reads its first line)",
      "  milena users delete alice"
    },
    subcommands = {
      UsersCommand.ListThem.class,
      UsersCommand.SetOne.class,
      UsersCommand.Delete.class
    })
public final class UsersCommand extends ClusterCommandGroup {

  @Command(name = "list", description = "Lists the users.")
  static final class ListThem extends ClientCommand {
    @Override
    protected void run() {
      ResultTable rows = new ResultTable("user", "mechanism", "iterations");
      for (UserScramCredentialsDescription user :
          new TreeMap<>(await(admin().describeUserScramCredentials().all())).values()) {
        for (ScramCredentialInfo info : user.credentialInfos()) {
          rows.add(user.name(), info.mechanism().mechanismName(), info.iterations());
        }
      }
      show(rows);
    }
  }

  @Command(
      name = "set",
      description = {
        "Adds a user or changes a password, for both SCRAM mechanisms.",
        "Prompts for the password, or reads it from standard input."
      })
  @Destructive
  static final class SetOne extends ClientCommand {
    @Parameters(paramLabel = "USER", description = "The user's name.")
    private String user;

    @Option(
        names = "--iterations",
        paramLabel = "N",
        defaultValue = "4096",
        description = "Hash iterations, 4096 to 16384 (default 4096). More slow down guessing.")
    private int iterations;

    @Override
    protected void run() throws IOException {
      String password = password();
      if (password == null || password.isEmpty()) {
        throw new UsageError("The password is empty.");
      }
      List<UserScramCredentialAlteration> changes = new ArrayList<>();
      for (ScramMechanism mechanism :
          List.of(ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512)) {
        changes.add(
            new UserScramCredentialUpsertion(
                user, new ScramCredentialInfo(mechanism, iterations), password));
      }
      // Apache Kafka rejects two changes of a user in one request.
      for (UserScramCredentialAlteration change : changes) {
        await(admin().alterUserScramCredentials(List.of(change)).all());
      }
      tell("Set the password of " + user + ".", Map.of("set", user));
    }

    private static String password() throws IOException {
      Console console = System.console();
      if (console != null) {
        char[] typed = console.readPassword("Password: ");
        return typed == null ? null : new String(typed);
      }
      String line = TextInput.of(System.in, StandardCharsets.UTF_8).reader().readLine();
      if (line != null && !TextInput.isValid(line)) {
        throw new CommandFailure("The password on standard input is not valid UTF-8 text.");
      }
      return line;
    }
  }

  @Command(name = "delete", description = "Deletes users.")
  @Destructive
  static final class Delete extends ClientCommand {
    @Parameters(paramLabel = "USER", arity = "1..*", description = "User names.")
    private List<String> users;

    @Override
    protected void run() {
      Admin admin = admin();
      Map<String, UserScramCredentialsDescription> known =
          await(admin.describeUserScramCredentials().all());
      List<String> found = users.stream().distinct().filter(known::containsKey).toList();
      for (String user : found) {
        for (ScramCredentialInfo info : known.get(user).credentialInfos()) {
          UserScramCredentialDeletion deletion =
              new UserScramCredentialDeletion(user, info.mechanism());
          await(admin.alterUserScramCredentials(List.of(deletion)).all());
        }
      }
      if (!found.isEmpty()) {
        tell("Deleted " + String.join(", ", found) + ".", Map.of("deleted", found));
      }
      List<String> missing = users.stream().filter(user -> !found.contains(user)).toList();
      if (!missing.isEmpty()) {
        throw new CommandFailure("There is no user " + String.join(", ", missing) + ".");
      }
    }
  }
}
