package milena.testing;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.IntFunction;
import milena.kafka.api.ApiSpec;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.MessageUtil;

/** Makes requests of any API in which one name or one list is as long as a test wants. */
public final class FilledRequests {
  private FilledRequests() {}

  /** A request, and the newest version that has its field. */
  public record Filled(ApiMessage request, int version) {}

  /** A field of an API's requests, with the fields that lead to it. */
  public record Place(ApiKeys api, List<Field> path) {
    private Field field() {
      return path.get(path.size() - 1);
    }

    public boolean isList() {
      return Collection.class.isAssignableFrom(field().getType());
    }

    public boolean isKeyed() {
      return isList() && field().getType() != List.class;
    }

    public boolean isText() {
      return element(field().getGenericType()) == String.class;
    }

    /**
     * A request with so many entries here; null if no served version has the field.
     *
     * @param outer the names on the way
     * @param names those of the entries
     */
    public Filled filled(int entries, String outer, IntFunction<String> names) {
      try {
        for (short version = ApiSpec.of(api).maxVersion();
            version >= api.oldestVersion();
            version--) {
          ApiMessage request = api.messageType.newRequest();
          ApiMessage without = api.messageType.newRequest();
          fill(request, path, entries, outer, names);
          fill(without, path, 0, outer, names);
          if (size(request, version) > size(without, version)) {
            return new Filled(request, version);
          }
        }
        return null;
      } catch (ReflectiveOperationException e) {
        throw new AssertionError(e);
      }
    }

    @Override
    public String toString() {
      return api.name + "." + String.join(".", path.stream().map(Field::getName).toList());
    }
  }

  public static List<Place> places(ApiKeys api) {
    List<Place> places = new ArrayList<>();
    addPlaces(api, api.messageType.newRequest().getClass(), List.of(), places);
    return places;
  }

  private static void addPlaces(ApiKeys api, Class<?> type, List<Field> way, List<Place> places) {
    for (Field field : fields(type)) {
      List<Field> path = new ArrayList<>(way);
      path.add(field);
      places.add(new Place(api, path));
      if (Message.class.isAssignableFrom(element(field.getGenericType()))) {
        addPlaces(api, element(field.getGenericType()), path, places);
      }
    }
  }

  private static List<Field> fields(Class<?> type) {
    List<Field> fields = new ArrayList<>(List.of(type.getDeclaredFields()));
    fields.removeIf(each -> (each.getModifiers() & (Modifier.STATIC | Modifier.PRIVATE)) != 0);
    fields.forEach(each -> each.setAccessible(true));
    return fields;
  }

  /** The type itself, or that of its entries. */
  private static Class<?> element(Type type) {
    if (type instanceof ParameterizedType list) {
      return (Class<?>) list.getActualTypeArguments()[0];
    }
    Class<?> plain = (Class<?>) type;
    return Collection.class.isAssignableFrom(plain) ? element(plain.getGenericSuperclass()) : plain;
  }

  private static int size(ApiMessage request, short version) {
    try {
      return MessageUtil.toByteBufferAccessor(request, version).buffer().remaining();
    } catch (RuntimeException e) {
      return 0; // this version can't say it
    }
  }

  @SuppressWarnings("unchecked") // the entries are made of the list's own type
  private static void fill(
      Object part, List<Field> path, int entries, String outer, IntFunction<String> names)
      throws ReflectiveOperationException {
    Field field = path.get(0);
    Class<?> type = element(field.getGenericType());
    boolean isLast = path.size() == 1;
    if (type == field.getType() && isLast) {
      field.set(part, entries == 0 ? field.get(part) : names.apply(0));
      return;
    }
    List<Object> values = new ArrayList<>();
    for (int i = 0; i < (isLast ? entries : 1); i++) {
      values.add(entry(type, i, isLast ? names.apply(i) : outer));
    }
    if (!isLast) {
      fill(values.get(0), path.subList(1, path.size()), entries, outer, names);
    }
    if (type == field.getType()) {
      field.set(part, values.get(0));
    } else if (field.getType() == List.class) {
      field.set(part, values);
    } else {
      Object keyed = field.getType().getConstructor(int.class).newInstance(entries + 2);
      ((Collection<Object>) keyed).addAll(values);
      field.set(part, keyed);
    }
  }

  /** An entry whose first name and first number tell it from the others. */
  private static Object entry(Class<?> type, int index, String name)
      throws ReflectiveOperationException {
    if (type == String.class) {
      return name;
    } else if (type == Integer.class || type == int.class) {
      return index;
    } else if (type == Long.class) {
      return (long) index;
    } else if (type == Short.class) {
      return (short) index;
    } else if (type == Byte.class) {
      return (byte) index;
    } else if (type == Uuid.class) {
      return new Uuid(1, index);
    }
    Object entry = type.getConstructor().newInstance();
    for (Class<?> key : List.of(String.class, int.class, Uuid.class)) {
      for (Field field : fields(type)) {
        if (field.getType() == key) {
          field.set(entry, entry(key, index, name));
          return entry;
        }
      }
    }
    return entry;
  }
}
