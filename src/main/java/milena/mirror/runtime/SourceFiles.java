package milena.mirror.runtime;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Consumer;
import milena.common.FileErrors;
import milena.common.TextInput;
import milena.mirror.runtime.source.SourceClient;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.utils.Utils;

/**
 * Reads the sources' client settings from a directory. Such settings can load code and hold
 * credentials, so a request can only name a file that the operator has put there.
 */
public record SourceFiles(Path directory) {
  private static final String NAME = "[A-Za-z0-9][A-Za-z0-9._-]{0,99}";
  private static final int FILE_BYTES_MAX = 1 << 20;

  SourceClient connect(String source, Consumer<MetadataResponse> verifier) {
    if (!source.matches(NAME)) {
      throw Errors.INVALID_REQUEST.exception(
          "A source's name has up to 100 letters, digits, '.', '_' and '-', and starts with a letter or digit.");
    }
    return new SourceClient(
        source, verifier, () -> read(directory.resolve(source + ".properties")));
  }

  private static Map<String, String> read(Path file) throws IOException {
    try {
      if (Files.size(file) > FILE_BYTES_MAX) {
        throw new IOException("it is larger than 1 MiB");
      }
      return Utils.propsToStringMap(
          TextInput.of(Files.readAllBytes(file), StandardCharsets.UTF_8).properties());
    } catch (IOException e) {
      throw new IOException("the broker cannot read " + file + ": " + FileErrors.reason(e), e);
    }
  }
}
