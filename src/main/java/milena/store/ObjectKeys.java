package milena.store;

/** Checks keys, so that none leaves its store's root. Each check returns its argument. */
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
  static String folder(String folder) {
    if (!folder.isEmpty()) {
      if (!folder.endsWith("/")) {
        throw new IllegalArgumentException("A folder's name ends with a slash: " + folder);
      }
      object(folder.substring(0, folder.length() - 1));
    }
    return folder;
  }
}
