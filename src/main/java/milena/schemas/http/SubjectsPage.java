package milena.schemas.http;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import milena.http.console.PagedRows;
import milena.http.console.Query;
import milena.schemas.core.format.SchemaType;

/** Lists the subjects that the user may read, with their latest versions. */
public record SubjectsPage(PagedRows<Row> subjects) {
  record Row(String name, SchemaType type, int version, int id, String compatibility) {}

  private static final Map<String, Comparator<Row>> COLUMNS =
      Map.of(
          "name",
          Comparator.comparing(Row::name),
          "type",
          Comparator.comparing(Row::type),
          "version",
          Comparator.comparing(Row::version),
          "id",
          Comparator.comparing(Row::id));

  public static SubjectsPage of(UserSchemas schemas, Query query) {
    List<Row> rows =
        schemas.subjects().stream()
            .flatMap(subject -> schemas.image().latest(subject).stream())
            .map(
                latest ->
                    new Row(
                        latest.subject(),
                        latest.definition().type(),
                        latest.version(),
                        latest.id(),
                        schemas.compatibility(latest.subject())))
            .toList();
    return new SubjectsPage(PagedRows.of(rows, query, COLUMNS, "name"));
  }
}
