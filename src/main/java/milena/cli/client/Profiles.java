package milena.cli.client;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;

/**
 * Stores the user's named clusters. Each profile is a file of Kafka client settings, which only its
 * owner may read, because it may hold passwords.
 */
record Profiles(Map<String, String> environment) {
  static final String VARIABLE = "MILENA_PROFILE";

  private static final String NAME = "[A-Za-z0-9][A-Za-z0-9._-]{0,63}";
  private static final String SUFFIX = ".properties";
  private static final String CURRENT = "current";
  private static final boolean HAS_MODES =
      FileSystems.getDefault().supportedFileAttributeViews().contains("posix");

  /** Empty for a user without a home directory. */
  private Optional<Path> directory() {
    return variable("XDG_CONFIG_HOME")
        .or(() -> variable("HOME").map(home -> home.resolve(".config")))
        .map(config -> config.resolve("milena/profiles"));
  }

  private Optional<Path> variable(String name) {
    return Optional.ofNullable(environment.get(name)).map(Path::of).filter(Path::isAbsolute);
  }

  List<String> names() {
    if (directory().filter(Files::isDirectory).isEmpty()) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory().get())) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(file -> file.endsWith(SUFFIX))
          .map(file -> file.substring(0, file.length() - SUFFIX.length()))
          .filter(name -> name.matches(NAME))
          .sorted()
          .toList();
    } catch (IOException e) {
      throw new CommandFailure("The profiles in " + directory().get() + " can't be read", e);
    }
  }

  /** The profile of commands that name no cluster: the variable's, or else the current one. */
  Optional<String> selected() {
    return Optional.ofNullable(environment.get(VARIABLE)).or(this::current);
  }

  Optional<String> current() {
    Optional<Path> file = directory().map(all -> all.resolve(CURRENT)).filter(Files::exists);
    try {
      return file.isEmpty() ? Optional.empty() : Optional.of(Files.readString(file.get()).strip());
    } catch (IOException e) {
      throw new CommandFailure("The current profile in " + file.get() + " can't be read", e);
    }
  }

  /**
   * @throws UsageError if there is no such profile
   */
  Path file(String name) {
    if (!names().contains(name)) {
      throw new UsageError(
          "There is no profile '%s'. 'milena profiles list' shows all.".formatted(name));
    }
    return place(name + SUFFIX);
  }

  /**
   * @throws CommandFailure if other users could read the passwords or change the address
   */
  Properties settings(String name) {
    Path file = file(name);
    try {
      if (HAS_MODES
          && !PosixFilePermissions.toString(Files.getPosixFilePermissions(file))
              .endsWith("------")) {
        throw new CommandFailure(
            "Other users have access to the profile %s. Run: chmod 600 %s".formatted(name, file));
      }
    } catch (IOException e) {
      throw new CommandFailure("The profile in " + file + " can't be read", e);
    }
    return ClientOptions.read(file);
  }

  /** Returns the new file. */
  Path create(String name, Properties settings) {
    if (!name.matches(NAME)) {
      throw new UsageError(
          "A profile's name has up to 64 letters, digits, '.', '_' and '-', and starts with a letter or digit.");
    }
    Path file = place(name + SUFFIX);
    if (Files.exists(file)) {
      throw new CommandFailure(
          "The profile %s exists already. Edit %s, or delete it first.".formatted(name, file));
    }
    write(file, out -> settings.store(out, "Kafka client settings"));
    return file;
  }

  void use(String name) {
    file(name);
    write(place(CURRENT), out -> out.write((name + "\n").getBytes(StandardCharsets.UTF_8)));
  }

  void useNone() {
    remove(place(CURRENT));
  }

  void delete(String name) {
    remove(file(name));
  }

  private Path place(String fileName) {
    return directory()
        .orElseThrow(() -> new CommandFailure("Profiles need HOME or XDG_CONFIG_HOME to be set."))
        .resolve(fileName);
  }

  private interface Content {
    void writeTo(OutputStream out) throws IOException;
  }

  /** A temporary file has the mode 600 from the start, and no command reads half of it. */
  private static void write(Path file, Content content) {
    try {
      Path draft = Files.createTempFile(Files.createDirectories(file.getParent()), ".", ".new");
      try {
        try (OutputStream out = Files.newOutputStream(draft)) {
          content.writeTo(out);
        }
        Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
      } finally {
        Files.deleteIfExists(draft);
      }
    } catch (IOException e) {
      throw new CommandFailure("The file " + file + " can't be written", e);
    }
  }

  private static void remove(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      throw new CommandFailure("The file " + file + " can't be deleted", e);
    }
  }
}
