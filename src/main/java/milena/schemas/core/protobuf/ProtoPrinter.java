package milena.schemas.core.protobuf;

import static milena.schemas.core.protobuf.ProtoSyntax.only;
import static milena.schemas.core.protobuf.ProtoSyntax.quote;

import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.ExtendElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.OneOfElement;
import com.squareup.wire.schema.internal.parser.OptionElement;
import com.squareup.wire.schema.internal.parser.OptionElement.Kind;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ReservedElement;
import com.squareup.wire.schema.internal.parser.RpcElement;
import com.squareup.wire.schema.internal.parser.ServiceElement;
import com.squareup.wire.schema.internal.parser.TypeElement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kotlin.ranges.IntRange;
import milena.schemas.core.format.InvalidSchema;

/**
 * Prints a syntax tree without comments. The layout is the one that Confluent's registry returns,
 * down to the blank lines, because a schema's GUID is a hash of this text.
 */
final class ProtoPrinter {

  /** Indentation can make deeply nested text a hundred times longer. */
  private static final int MAX_CHARS = 4 << 20;

  private final boolean sorts;

  private ProtoPrinter(boolean sorts) {
    this.sorts = sorts;
  }

  static String canonical(ProtoFileElement file) {
    return new ProtoPrinter(false).file(file);
  }

  /** Also sorts imports, options, fields and enum values. Records name messages by position. */
  static String sorted(ProtoFileElement file) {
    return new ProtoPrinter(true).file(file);
  }

  static String assignment(OptionElement option) {
    return new ProtoPrinter(false).option(option);
  }

  static String valueOf(OptionElement option) {
    return new ProtoPrinter(false).value(option.getKind(), option.getValue());
  }

  private String file(ProtoFileElement file) {
    return sections(
        (file.getSyntax() == null ? "" : "syntax = \"" + file.getSyntax() + "\";\n")
            + (file.getPackageName() == null ? "" : "package " + file.getPackageName() + ";\n"),
        imports("", file.getImports())
            + imports("public ", file.getPublicImports())
            + imports("weak ", file.getWeakImports()),
        options(file.getOptions()),
        types(file.getTypes()),
        each(file.getExtendDeclarations(), this::extend),
        each(file.getServices(), this::service));
  }

  private String imports(String modifier, List<String> names) {
    return each(ordered(names, name -> name), name -> "import " + modifier + quote(name) + ";\n");
  }

  private String types(List<TypeElement> types) {
    return each(only(MessageElement.class, types), this::message)
        + each(only(EnumElement.class, types), this::enumeration);
  }

  private String message(MessageElement message) {
    return block(
        "message " + message.getName(),
        reserved(message.getReserveds()),
        options(message.getOptions()),
        fields(message.getFields()),
        each(ordered(message.getOneOfs(), ProtoPrinter::lowestNumber), this::oneof),
        each(
            message.getExtensions(),
            range ->
                "extensions " + ranges(range.getValues()) + inline(range.getOptions()) + ";\n"),
        types(message.getNestedTypes()),
        each(message.getExtendDeclarations(), this::extend));
  }

  private static int lowestNumber(OneOfElement oneof) {
    return oneof.getFields().stream().mapToInt(FieldElement::getTag).min().orElse(0);
  }

  private String oneof(OneOfElement oneof) {
    return block(
        "oneof " + oneof.getName(), options(oneof.getOptions()), fields(oneof.getFields()));
  }

  private String extend(ExtendElement extend) {
    return block("extend " + extend.getName(), fields(extend.getFields()));
  }

  private String enumeration(EnumElement type) {
    // Negative values go last, because the first value in proto3 must be 0.
    String values =
        each(
            ordered(type.getConstants(), value -> Integer.toUnsignedLong(value.getTag())),
            value -> value.getName() + " = " + value.getTag() + inline(value.getOptions()) + ";\n");
    return block(
        "enum " + type.getName(),
        reserved(type.getReserveds()),
        options(type.getOptions()) + values);
  }

  private String fields(List<FieldElement> fields) {
    return each(ordered(fields, FieldElement::getTag), this::field);
  }

  private String field(FieldElement field) {
    List<OptionElement> options = new ArrayList<>(field.getOptions());
    if (field.getDefaultValue() != null) {
      boolean isQuoted = field.getType().equals("string") || field.getType().equals("bytes");
      options.add(
          new OptionElement(
              "default", isQuoted ? Kind.STRING : Kind.ENUM, field.getDefaultValue(), false));
    }
    if (field.getJsonName() != null) {
      options.add(new OptionElement("json_name", Kind.STRING, field.getJsonName(), false));
    }
    String label = field.getLabel() == null ? "" : ProtoSyntax.keyword(field.getLabel()) + " ";
    String declaration = label + field.getType() + " " + field.getName();
    return declaration + " = " + field.getTag() + inline(options) + ";\n";
  }

  private String service(ServiceElement service) {
    return block(
        "service " + service.getName(),
        options(service.getOptions()),
        each(service.getRpcs(), this::rpc));
  }

  private String rpc(RpcElement rpc) {
    String request = (rpc.getRequestStreaming() ? "stream " : "") + rpc.getRequestType();
    String response = (rpc.getResponseStreaming() ? "stream " : "") + rpc.getResponseType();
    String head = "rpc " + rpc.getName() + " (" + request + ") returns (" + response + ")";
    return (rpc.getOptions().isEmpty() ? head : block(head, options(rpc.getOptions())).strip())
        + ";\n";
  }

  private static String reserved(List<ReservedElement> statements) {
    return each(statements, statement -> "reserved " + ranges(statement.getValues()) + ";\n");
  }

  private static String ranges(List<Object> values) {
    return values.stream().map(ProtoPrinter::range).collect(Collectors.joining(", "));
  }

  private static String range(Object value) {
    if (value instanceof IntRange range) {
      return range.getFirst()
          + " to "
          + (range.getLast() == ProtoSyntax.MAX_FIELD_NUMBER ? "max" : range.getLast());
    }
    return value instanceof String name ? quote(name) : value.toString();
  }

  private String options(List<OptionElement> options) {
    return each(
        ordered(options, OptionElement::getName), option -> "option " + option(option) + ";\n");
  }

  private String inline(List<OptionElement> options) {
    return switch (options.size()) {
      case 0 -> "";
      case 1 -> " [" + option(options.get(0)) + "]";
      default -> " [" + lines(ordered(options, OptionElement::getName), this::option) + "]";
    };
  }

  private String option(OptionElement option) {
    String name = option.isParenthesized() ? "(" + option.getName() + ")" : option.getName();
    return option.getValue() instanceof OptionElement member
        ? name + "." + option(member)
        : name + " = " + value(option.getKind(), option.getValue());
  }

  private String value(Kind kind, Object value) {
    if (value instanceof OptionElement.OptionPrimitive primitive) {
      return value(primitive.getKind(), primitive.getValue());
    }
    if (value instanceof Map<?, ?> members) {
      List<Object> keys = ordered(List.<Object>copyOf(members.keySet()), Object::toString);
      return "{" + lines(keys, key -> key + ": " + value(Kind.STRING, members.get(key))) + "}";
    }
    if (value instanceof List<?> items) {
      return sorts && items.size() == 1
          ? value(Kind.STRING, items.get(0))
          : "[" + lines(items, item -> value(Kind.STRING, item)) + "]";
    }
    return kind == Kind.STRING ? quote(value.toString()) : value.toString();
  }

  private <T, K extends Comparable<K>> List<T> ordered(List<T> elements, Function<T, K> key) {
    return sorts ? elements.stream().sorted(Comparator.comparing(key)).toList() : elements;
  }

  private static String block(String head, String... sections) {
    String body = sections(Stream.of(sections).map(ProtoPrinter::indent).toArray(String[]::new));
    return head + (body.isEmpty() ? " {}\n" : " {\n" + body + "}\n");
  }

  private static String sections(String... sections) {
    return Stream.of(sections)
        .filter(section -> !section.isEmpty())
        .collect(Collectors.joining("\n"));
  }

  private static <T> String lines(List<T> elements, Function<T, String> print) {
    return "\n" + indent(elements.stream().map(print).collect(Collectors.joining(",\n")));
  }

  private static String indent(String text) {
    if (text.length() > MAX_CHARS) {
      throw new InvalidSchema("the formatted text is longer than " + MAX_CHARS + " characters");
    }
    return text.indent(2);
  }

  private static <T> String each(List<T> elements, Function<T, String> print) {
    return elements.stream().map(print).collect(Collectors.joining());
  }
}
