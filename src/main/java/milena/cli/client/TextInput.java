package milena.cli.client;

import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/**
 * Text from a file or a pipe, without the byte order mark that editors and shells on Windows write.
 *
 * @param charset that of the reader
 */
record TextInput(BufferedReader reader, Charset charset) {
  /**
   * @param otherwise the charset, unless the mark says UTF-16
   */
  static TextInput of(InputStream bytes, Charset otherwise) throws IOException {
    InputStream in = new BufferedInputStream(bytes);
    in.mark(3);
    int first = in.read();
    if (first != 0xEF || in.read() != 0xBB || in.read() != 0xBF) {
      in.reset();
    }
    Charset charset = first == 0xFE || first == 0xFF ? StandardCharsets.UTF_16 : otherwise;
    return new TextInput(new BufferedReader(new InputStreamReader(in, charset)), charset);
  }
}
