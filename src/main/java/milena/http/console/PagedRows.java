package milena.http.console;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * Holds one page of a sorted list.
 *
 * @param total rows on all pages
 * @param page from 0
 */
public record PagedRows<T>(int total, int page, int pageSize, List<T> rows) {
  static final int PAGE_SIZE = 50;

  /**
   * Sorts by the column that the query names, then by the first.
   *
   * @param columns ascending; the first is the default
   */
  public static <T> PagedRows<T> of(
      List<T> all, Query query, Map<String, Comparator<T>> columns, String first) {
    Comparator<T> order = columns.get(query.text("sort", first));
    if (order == null) {
      throw HttpFailure.invalid("sort must be one of " + columns.keySet() + ".");
    }
    List<T> sorted = new ArrayList<>(all);
    sorted.sort((query.flag("desc") ? order.reversed() : order).thenComparing(columns.get(first)));
    int last = Math.max(0, (sorted.size() - 1) / PAGE_SIZE);
    int page = (int) Math.min(last, query.number("page", 0, 0, Integer.MAX_VALUE));
    return new PagedRows<>(
        sorted.size(),
        page,
        PAGE_SIZE,
        List.copyOf(
            sorted.subList(
                page * PAGE_SIZE, Math.min(sorted.size(), page * PAGE_SIZE + PAGE_SIZE))));
  }

  /** Returns a copy with other rows. */
  <R> PagedRows<R> with(List<R> others) {
    return new PagedRows<>(total, page, pageSize, others);
  }
}
