package milena.cli.client.records;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import milena.cli.client.CommandFailure;

/** Prints lines in large writes. Unlike {@code System.out}, it fails when a write fails. */
final class StandardOutput {
  private final FileOutputStream file = new FileOutputStream(FileDescriptor.out);
  private final OutputStream buffer = new BufferedOutputStream(file, 1 << 16);
  private boolean isClosed;

  void println(String line) {
    try {
      buffer.write((line + System.lineSeparator()).getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      onFailure(e);
    }
  }

  /** Returns false if the program that reads the output has exited, as head does. */
  boolean flush() {
    try {
      buffer.flush();
    } catch (IOException e) {
      onFailure(e);
    }
    return !isClosed;
  }

  private void onFailure(IOException cause) {
    if (!isPipe()) {
      throw new CommandFailure("The output is incomplete, because it can't be written", cause);
    }
    isClosed = true;
  }

  /** The system translates "Broken pipe", but in any language a pipe has no position. */
  private boolean isPipe() {
    try {
      file.getChannel().position();
      return false;
    } catch (IOException e) {
      return true;
    }
  }
}
