package milena.tiering.store.plugin;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * Loads the classes of one plugin: from its own class path, else from the node, else from the
 * libraries of Kafka's broker. The node comes first for the classes that both must share. So a
 * kafka-clients among a plugin's jars does no harm, and supplies only what the node's lacks.
 */
public final class PluginClassLoader extends URLClassLoader {
  private static final List<String> SHARED =
      List.of(
          "org.apache.kafka.common.",
          "org.apache.kafka.clients.",
          "org.apache.kafka.server.log.remote.storage.",
          "org.slf4j.");

  private static final String SERVICES = "META-INF/services/";

  static {
    registerAsParallelCapable();
  }

  private final ClassLoader node;
  private final AtomicBoolean hasExited = new AtomicBoolean();

  /**
   * @param classPath as Java's own: {@code directory/*} means its archives. Missing entries are
   *     skipped
   * @param brokerLibraries the class path of Kafka's broker
   */
  public PluginClassLoader(String classPath, ClassLoader node, String brokerLibraries)
      throws IOException {
    super(urls(classPath), new URLClassLoader(urls(brokerLibraries), node));
    this.node = node;
  }

  private static URL[] urls(String classPath) throws IOException {
    List<URL> urls = new ArrayList<>();
    for (String entry : classPath.split(File.pathSeparator)) {
      for (Path path : files(entry.strip())) {
        urls.add(path.toUri().toURL());
      }
    }
    return urls.toArray(URL[]::new);
  }

  private static List<Path> files(String entry) throws IOException {
    boolean isWildcard = entry.endsWith("/*") || entry.endsWith(File.separator + "*");
    Path path = Path.of(isWildcard ? entry.substring(0, entry.length() - 1) : entry);
    if (entry.isEmpty() || Files.notExists(path)) {
      return List.of();
    } else if (!isWildcard) {
      return List.of(path);
    }
    try (Stream<Path> files = Files.list(path)) {
      return files.filter(file -> file.toString().matches("(?i).*\\.(jar|zip)")).sorted().toList();
    }
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    synchronized (getClassLoadingLock(name)) {
      Class<?> loaded = findLoadedClass(name);
      if (loaded != null) {
        return loaded;
      }
      try {
        boolean isShared = SHARED.stream().anyMatch(name::startsWith);
        return (isShared ? node : getPlatformClassLoader()).loadClass(name);
      } catch (ClassNotFoundException notShared) {
        try {
          return findClass(name);
        } catch (ClassNotFoundException notItsOwn) {
          return getParent().loadClass(name);
        }
      }
    }
  }

  @Override
  public URL getResource(String name) {
    URL own = findResource(name);
    return own != null ? own : getParent().getResource(name);
  }

  @Override
  public Enumeration<URL> getResources(String name) throws IOException {
    List<URL> all = Collections.list(findResources(name));
    if (!isOwnService(name)) {
      all.addAll(Collections.list(getParent().getResources(name)));
    }
    return Collections.enumeration(all);
  }

  /**
   * Whether this names the providers of an interface that the plugin brings. The node's providers
   * implement the node's copy of it, and would make the AWS SDK of a plugin fail.
   */
  private boolean isOwnService(String resource) {
    try {
      return resource.startsWith(SERVICES)
          && loadClass(resource.substring(SERVICES.length())).getClassLoader() == this;
    } catch (ClassNotFoundException noInterface) {
      return false;
    }
  }

  /** Notes that the plugin has tried to end the JVM. */
  void exited() {
    hasExited.set(true);
  }

  /** Whether it has tried that since the last call. */
  boolean takeExit() {
    return hasExited.getAndSet(false);
  }
}
