package milena.testing;

import java.io.File;
import java.util.Arrays;
import java.util.List;

/** The oldest libraries of Kafka that a program may run Milena with. The build fetches them. */
public final class OldestKafka {
  private OldestKafka() {}

  public static List<File> jars() {
    File directory = new File(System.getProperty("basedir", "."), "target/oldest-kafka");
    File[] jars = directory.listFiles();
    if (jars == null) {
      throw new AssertionError(directory + " is missing: run mvn test-compile");
    }
    return Arrays.asList(jars);
  }
}
