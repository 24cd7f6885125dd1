package milena.common;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.StringReader;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.util.Properties;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;

/**
 * Reads the text that users write, from a file or pipe. Byte order marks and CRLF, which Windows
 * editors and shells produce, make no difference.
 *
 * @param reader marks invalid bytes; see {@link #isValid}
 * @param charset that of the reader
 */
public record TextInput(BufferedReader reader, Charset charset) {
  /** A noncharacter, which unlike U+FFFD no text contains. */
  private static final String INVALID = "\uFFFF";

  private static final Pattern COMMENT = Pattern.compile("\\s*(#|!|//)");

  /**
   * @param otherwise the charset of text without a byte order mark
   */
  @SuppressWarnings("deprecation") // An embedding application's commons-io may lack the builder.
  public static TextInput of(InputStream bytes, Charset otherwise) throws IOException {
    var in =
        new BOMInputStream(
            bytes, ByteOrderMark.UTF_8, ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE);
    Charset charset = in.hasBOM() ? Charset.forName(in.getBOMCharsetName()) : otherwise;
    CharsetDecoder decoder =
        charset.newDecoder().onMalformedInput(CodingErrorAction.REPLACE).replaceWith(INVALID);
    return new TextInput(new BufferedReader(new InputStreamReader(in, decoder)), charset);
  }

  public static TextInput of(byte[] bytes, Charset otherwise) throws IOException {
    return of(new ByteArrayInputStream(bytes), otherwise);
  }

  /** Zero bytes are valid UTF-8, but come from a binary file, or from UTF-16 without a mark. */
  public static boolean isValid(String line) {
    return !line.contains(INVALID) && !line.contains("\0");
  }

  /**
   * Reads all lines.
   *
   * @throws IOException naming the first line with invalid bytes
   */
  public String text() throws IOException {
    return textExcept(line -> false);
  }

  /** Like {@link #text}, for settings, whose comments may have any bytes. */
  public String settings() throws IOException {
    return textExcept(line -> COMMENT.matcher(line).lookingAt());
  }

  /** Parses the {@link #settings} as a properties file. */
  public Properties properties() throws IOException {
    Properties properties = new Properties();
    try {
      properties.load(new StringReader(settings()));
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
    return properties;
  }

  private String textExcept(Predicate<String> isUnchecked) throws IOException {
    var lines = reader.lines().toList();
    for (int i = 0; i < lines.size(); i++) {
      if (!isValid(lines.get(i)) && !isUnchecked.test(lines.get(i))) {
        throw new IOException(
            "line %d is not valid %s text; save the file as UTF-8".formatted(i + 1, charset));
      }
    }
    return String.join("\n", lines);
  }
}
