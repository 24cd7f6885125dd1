package milena.docs;

import static milena.docs.Markdown.code;

import com.tngtech.archunit.core.domain.JavaClass;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import milena.metrics.Family;
import milena.testing.ProductClasses;

/**
 * Generates the tables of docs/reference/metrics.md. A running node exports only the metrics of
 * features that are in use, so this class collects every {@link Family} that a constant refers to
 * instead.
 */
final class MetricsTables {
  private final Set<Object> reached = Collections.newSetFromMap(new IdentityHashMap<>());

  private MetricsTables() {}

  /** Returns the tables by the names of their markers in the page. */
  static Map<String, String> all() throws IllegalAccessException {
    List<Family> families = new MetricsTables().families();
    return Map.of(
        "milena", withoutBeans(families, "milena_.*"),
        "exporter", withoutBeans(families, "kafka_.*"),
        "jvm", withoutBeans(families, "(?!milena_|kafka_).*"),
        "mbeans", byBean(families));
  }

  private List<Family> families() throws IllegalAccessException {
    for (JavaClass type : ProductClasses.get()) {
      if (type.getMethodCallsFromSelf().stream()
          .anyMatch(call -> call.getTarget().getRawReturnType().isEquivalentTo(Family.class))) {
        visitFields(type.reflect(), null);
      }
    }
    return reached.stream()
        .filter(Family.class::isInstance)
        .map(Family.class::cast)
        .distinct()
        .sorted(Comparator.comparing(each -> Objects.toString(each.name(), "") + " " + each))
        .toList();
  }

  /** Visits the fields of the instance, or the static fields if the instance is null. */
  private void visitFields(Class<?> type, Object instance) throws IllegalAccessException {
    for (Field field : type.getDeclaredFields()) {
      if (Modifier.isStatic(field.getModifiers()) == (instance == null)) {
        field.setAccessible(true);
        visit(field.get(instance));
      }
    }
  }

  private void visit(Object value) throws IllegalAccessException {
    if (value == null || !reached.add(value)) {
      return;
    }
    if (value instanceof Collection<?> elements) {
      for (Object element : elements) {
        visit(element);
      }
    } else if (value instanceof Map<?, ?> map) {
      visit(List.of(map.keySet(), map.values()));
    } else if (value instanceof Object[] array) {
      visit(Arrays.asList(array));
    } else if (value.getClass().getName().startsWith("milena.")) {
      visitFields(value.getClass(), value);
    }
  }

  private static String withoutBeans(List<Family> families, String namePattern) {
    return Markdown.table(
        List.of("Prometheus name", "Type", "Labels", "Description"),
        families.stream()
            .filter(each -> each.bean() == null && each.name().matches(namePattern))
            .map(each -> List.of(code(each.name()), each.kind().type, labels(each), each.help())));
  }

  private static String byBean(List<Family> families) {
    Map<String, List<Family>> sections =
        families.stream()
            .filter(each -> each.bean() != null)
            .collect(
                Collectors.groupingBy(
                    each -> each.bean().group() + ":type=" + each.bean().type(),
                    TreeMap::new,
                    Collectors.toList()));
    return sections.entrySet().stream()
        .map(each -> "### " + code(each.getKey()) + "\n\n" + withBeans(each.getValue()))
        .collect(Collectors.joining("\n\n"));
  }

  private static String withBeans(List<Family> families) {
    return Markdown.table(
        List.of("Prometheus name", "JMX", "Type", "Labels", "Description"),
        families.stream().map(MetricsTables::beanRow));
  }

  private static List<String> beanRow(Family family) {
    Family.Bean bean = family.bean();
    return List.of(
        family.name() == null ? "JMX only" : code(family.name()),
        code(bean.isAttribute() ? bean.name() : "name=" + bean.name()),
        family.kind().type,
        labels(family),
        family.help());
  }

  private static String labels(Family family) {
    return Markdown.codes(family.labels());
  }
}
