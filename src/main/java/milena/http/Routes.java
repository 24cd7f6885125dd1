package milena.http;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

/** Finds the handler with the longest path that a request's path begins with. Thread-safe. */
final class Routes {
  private final Map<String, HttpHandler> handlers =
      new ConcurrentSkipListMap<>(
          (one, other) ->
              one.length() == other.length()
                  ? one.compareTo(other)
                  : Integer.compare(other.length(), one.length()));

  void put(String path, HttpHandler handler) {
    handlers.put(path, handler);
  }

  Optional<HttpHandler> find(String path) {
    return handlers.entrySet().stream()
        .filter(each -> isBelow(path, each.getKey()))
        .map(Map.Entry::getValue)
        .findFirst();
  }

  List<String> paths() {
    return handlers.entrySet().stream()
        .flatMap(each -> Stream.concat(Stream.of(each.getKey()), each.getValue().paths()))
        .distinct()
        .toList();
  }

  private static boolean isBelow(String path, String parent) {
    return path.startsWith(parent)
        && (parent.endsWith("/")
            || path.length() == parent.length()
            || path.charAt(parent.length()) == '/');
  }
}
