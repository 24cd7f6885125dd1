package milena.http.console;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;

/** Parses and validates the parameters of a request. */
public record Query(Map<String, String> values) {
  public String text(String name, String otherwise) {
    String value = values.get(name);
    return value == null || value.isEmpty() ? otherwise : value;
  }

  public long number(String name, long otherwise, long least, long most) {
    String value = values.get(name);
    if (value == null || value.isEmpty()) {
      return otherwise;
    }
    try {
      long number = Long.parseLong(value);
      if (number >= least && number <= most) {
        return number;
      }
    } catch (NumberFormatException e) {
      // handled below
    }
    throw HttpFailure.invalid("%s must be a number from %d to %d.".formatted(name, least, most));
  }

  boolean flag(String name) {
    return Boolean.parseBoolean(values.get(name));
  }

  /** Finds names that have each word of the filter in them, whatever the case. */
  Predicate<String> filter() {
    String filter = text("q", "").strip().toLowerCase(Locale.ROOT);
    if (filter.isEmpty()) {
      return name -> true;
    }
    List<String> words = List.of(filter.split("\\s+"));
    return name -> {
      String lower = name.toLowerCase(Locale.ROOT);
      return words.stream().allMatch(lower::contains);
    };
  }
}
