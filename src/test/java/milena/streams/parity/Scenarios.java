package milena.streams.parity;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** The scenarios, compiled against one of the two libraries. */
public final class Scenarios {
  private static final String ALPAKKA = "milena.streams.parity.alpakka";
  private static final String PORTED = "milena.streams.parity.ported";
  private static final Path SOURCES =
      Path.of(System.getProperty("basedir", "."), "src/test/java", ALPAKKA.replace('.', '/'));
  private static final Pattern SELECTED = Pattern.compile(System.getProperty("scenarios", ".*"));

  /** A scenario mostly waits, for a rebalance or for a source's stop timeout. */
  private static final int CONCURRENT_SCENARIOS = 12;

  private final Map<String, Method> byName = new TreeMap<>();
  private final String packageName;
  private final ClassLoader loader;

  private Scenarios(String packageName, ClassLoader loader) throws Exception {
    this.packageName = packageName;
    this.loader = loader;
    for (Path source : sources()) {
      String className = source.getFileName().toString().replace(".java", "");
      if (className.endsWith("Scenarios")) {
        for (Method method : load(className).getDeclaredMethods()) {
          String name = className + "." + method.getName();
          if (Modifier.isPublic(method.getModifiers()) && SELECTED.matcher(name).matches()) {
            byName.put(name, method);
          }
        }
      }
    }
    assertFalse("No scenario matches " + SELECTED, byName.isEmpty());
  }

  /** The scenarios as they are written. */
  public static Scenarios forAlpakka() throws Exception {
    return new Scenarios(ALPAKKA, Scenarios.class.getClassLoader());
  }

  /** Changes the scenarios' imports to {@code milena.streams}, and compiles them in a directory. */
  public static Scenarios forMilena(Path directory) throws Exception {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "-proc:none",
                "-d",
                directory.toString(),
                "-cp",
                System.getProperty("java.class.path")));
    for (Path source : sources()) {
      if (!source.endsWith("Settings.java")) {
        String ported =
            Files.readString(source)
                .replace("package " + ALPAKKA, "package " + PORTED)
                .replace("import akka.kafka.", "import milena.streams.");
        arguments.add(
            Files.writeString(directory.resolve(source.getFileName()), ported).toString());
      }
    }
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    int exitCode =
        ToolProvider.getSystemJavaCompiler()
            .run(null, errors, errors, arguments.toArray(String[]::new));
    assertEquals("The scenarios must compile with other imports:\n" + errors, 0, exitCode);
    URL[] classPath = {directory.toUri().toURL()};
    return new Scenarios(PORTED, new URLClassLoader(classPath, Scenarios.class.getClassLoader()));
  }

  /** Loads a class of the scenarios' package. */
  public Class<?> load(String simpleName) throws ClassNotFoundException {
    return loader.loadClass(packageName + "." + simpleName);
  }

  /** Runs all scenarios, and returns their outcomes by name. */
  public Map<String, Outcome> run(Target target) throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(CONCURRENT_SCENARIOS);
    try {
      Map<String, Future<Outcome>> running = new TreeMap<>();
      byName.forEach(
          (name, method) -> running.put(name, threads.submit(() -> run(method, target))));
      Map<String, Outcome> outcomes = new TreeMap<>();
      for (String name : running.keySet()) {
        outcomes.put(name, running.get(name).get());
      }
      return outcomes;
    } finally {
      threads.shutdownNow();
    }
  }

  /** Runs the methods of a class that needs a target of its own, one at a time, by name. */
  public Map<String, Outcome> runAlone(String className, Target target) throws Exception {
    Map<String, Outcome> outcomes = new TreeMap<>();
    for (Method method : load(className).getDeclaredMethods()) {
      if (Modifier.isPublic(method.getModifiers())) {
        outcomes.put(method.getName(), run(method, target));
      }
    }
    return outcomes;
  }

  private static Outcome run(Method method, Target target) throws ReflectiveOperationException {
    Scenario scenario = (Scenario) method.getDeclaringClass().getConstructor().newInstance();
    return scenario.run(method, target);
  }

  private static List<Path> sources() throws IOException {
    try (Stream<Path> files = Files.list(SOURCES)) {
      return files.toList();
    }
  }
}
