package milena.cli.client;

import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/**
 * Reads text from a file or pipe, skipping the byte order mark that Windows editors and shells
 * write.
 *
 * @param charset that of the reader
 */
public record TextInput(BufferedReader reader, Charset charset) {
  /**
   * @param otherwise the charset, unless the mark says UTF-16
   */
  public static TextInput of(InputStream bytes, Charset otherwise) throws IOException {
    InputStream in = new BufferedInputStream(bytes, 1 << 16);
    in.mark(3);
    int first = in.read();
    // More is read only if it can be a mark, so that a short line from a pipe doesn't wait.
    int start = first >= 0xEF ? first << 8 | in.read() : first;
    if (start != 0xEFBB || in.read() != 0xBF) {
      in.reset();
    }
    Charset charset = start == 0xFEFF || start == 0xFFFE ? StandardCharsets.UTF_16 : otherwise;
    return new TextInput(new BufferedReader(new InputStreamReader(in, charset)), charset);
  }
}
