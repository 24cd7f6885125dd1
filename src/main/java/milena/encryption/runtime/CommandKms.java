package milena.encryption.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.util.List;

/**
 * Calls a KMS through a shell command, which gets the key's name as its last argument and one line
 * on standard input. Standard error is discarded, since it may contain secrets.
 */
final class CommandKms implements Kms {
  private static final int NOT_FOUND = 127;

  private final String command;

  CommandKms(String command) {
    if (command.isBlank()) {
      throw new KeyFailure("the command is missing");
    }
    this.command = command.strip();
  }

  @Override
  public byte[] unwrap(String name, String wrapped) throws IOException, InterruptedException {
    return KeyLine.secret(run(name, wrapped), "the command");
  }

  /** The command's output. An interrupt kills the command and what it has started. */
  String run(String name, String input) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder("/bin/sh", "-c", command + " \"$1\"", "sh", name)
            .redirectError(Redirect.DISCARD)
            .start();
    try (InputStream output = process.getInputStream()) {
      write(process, input);
      int code = process.waitFor();
      if (code != 0) {
        throw new KeyFailure(
            code == NOT_FOUND
                ? "the command was not found (exit code 127)"
                : "the command failed with exit code " + code);
      }
      // Only what is there: a child of the command may keep the pipe open.
      byte[] response = output.readNBytes(Math.min(output.available(), RESPONSE_BYTES_MAX));
      return new String(response, UTF_8).strip();
    } finally {
      List<ProcessHandle> children = process.descendants().toList();
      process.destroyForcibly();
      children.forEach(ProcessHandle::destroyForcibly);
    }
  }

  private static void write(Process process, String line) {
    try (OutputStream input = process.getOutputStream()) {
      input.write((line + "\n").getBytes(UTF_8));
    } catch (IOException e) {
      // The command has ended without reading. Its exit code says more.
    }
  }
}
