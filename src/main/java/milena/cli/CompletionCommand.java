package milena.cli;

import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints a completion script for the shell, and the candidates for which that script asks. */
@Command(
    name = "completion",
    description = {
      "Prints a completion script for bash or zsh.",
      "It completes commands, options, and the names of topics, groups and profiles."
          + " Put 'source <(milena completion)' into ~/.bashrc or ~/.zshrc."
    },
    mixinStandardHelpOptions = true)
final class CompletionCommand implements Runnable {
  /** Any client can name a group, so a candidate is quoted, and never expanded by the shell. */
  private static final String SCRIPT =
      """
      _milena_candidates() {
        local program=$1
        shift
        command -v "$program" >/dev/null || program=INSTALLED
        "$program" completion --candidates -- "$@" 2>/dev/null </dev/null
      }
      if [ -n "${ZSH_VERSION-}" ]; then
        _milena() {
          local -a found
          found=(${(f)"$(_milena_candidates "${(@Q)words[1,CURRENT]}")"})
          compadd -a found || _files
        }
        command -v compdef >/dev/null || { autoload -Uz compinit && compinit; }
        compdef _milena milena
      else
        _milena() {
          # Bash splits words at colons and equals signs, and replaces only the last part.
          local words=() part previous each kept
          for part in "${COMP_WORDS[@]:0:COMP_CWORD+1}"; do
            if [[ $part == [:=] || ${previous-} == [:=] ]]; then
              words[${#words[@]}-1]+=${part//[\\\\\\"\\']/}
            else
              words+=("${part//[\\\\\\"\\']/}")
            fi
            previous=$part
          done
          kept=${words[${#words[@]}-1]}
          kept=${kept%"${kept##*[:=]}"}
          COMPREPLY=()
          while IFS= read -r each; do
            printf -v each %q "${each#"$kept"}"
            COMPREPLY+=("$each")
          done < <(_milena_candidates "${words[@]}")
        }
        complete -o default -F _milena milena
      fi
      """;

  @Option(names = "--candidates", hidden = true)
  private boolean listsCandidates;

  /** The words after {@code milena}, up to the one that is being typed. */
  @Parameters(hidden = true)
  private List<String> words = List.of();

  @Override
  public void run() {
    if (listsCandidates && !words.isEmpty()) {
      String[] finished = words.subList(0, words.size() - 1).toArray(String[]::new);
      new Completion(Main.commandLine(finished).getCommandSpec())
          .candidates(words)
          .forEach(System.out::println);
    } else {
      String home = System.getProperty("milena.home");
      String installed = home == null ? "milena" : home + "/bin/milena";
      System.out.print(SCRIPT.replace("INSTALLED", "'" + installed.replace("'", "'\\''") + "'"));
    }
  }
}
