package milena.tiering.store;

/**
 * Validates object keys, so that no key escapes the object store's root. Each check returns its
 * argument.
 */
final class ObjectKeys {
  private ObjectKeys() {}

  /**
   * @throws IllegalArgumentException if a part is empty, "." or "..", or has a backslash
   */
  static String object(String key) {
    for (String part : key.split("/", -1)) {
      if (part.isEmpty() || part.equals(".") || part.equals("..") || part.contains("\\")) {
        throw new IllegalArgumentException("No object can have the key " + key);
      }
    }
    return key;
  }

  /**
   * @throws IllegalArgumentException unless it is empty, or a key and a "/"
   */
  static String directory(String directory) {
    if (!directory.isEmpty()) {
      if (!directory.endsWith("/")) {
        throw new IllegalArgumentException("A directory's name ends with a slash: " + directory);
      }
      object(directory.substring(0, directory.length() - 1));
    }
    return directory;
  }
}
