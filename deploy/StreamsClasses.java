import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Lists the class files of milena-streams: those of the streams, and all that they refer to.
 * layout.xml runs it with the jar of all classes and the file to write.
 */
public final class StreamsClasses {
  /** The links to a node's actors would bring the broker. */
  private static final String ROOTS = "milena/streams/(?!link/).*\\.class";

  /** A class file has the names that it refers to as plain text. */
  private static final Pattern REFERENCE = Pattern.compile("milena/[\\w/$]+");

  public static void main(String[] arguments) throws IOException {
    Set<String> found = new TreeSet<>();
    try (ZipFile jar = new ZipFile(arguments[0])) {
      for (ZipEntry root : jar.stream().filter(entry -> entry.getName().matches(ROOTS)).toList()) {
        collect(jar, root, found);
      }
    }
    Files.write(Path.of(arguments[1]), found);
  }

  private static void collect(ZipFile jar, ZipEntry type, Set<String> found) throws IOException {
    if (type != null && found.add(type.getName())) {
      byte[] bytes = jar.getInputStream(type).readAllBytes();
      Matcher names = REFERENCE.matcher(new String(bytes, StandardCharsets.ISO_8859_1));
      while (names.find()) {
        collect(jar, jar.getEntry(names.group() + ".class"), found);
      }
    }
  }
}
