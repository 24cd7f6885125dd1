package milena.schemas.core.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.google.protobuf.UninitializedMessageException;
import com.squareup.wire.schema.internal.parser.OptionElement;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/**
 * Converts options between .proto syntax and descriptors. An option that no visible file declares
 * is kept as text in an {@code uninterpreted_option} without a name.
 */
final class ProtoOptions {

  private static final String UNINTERPRETED = "uninterpreted_option";

  private ProtoOptions() {}

  static void set(
      Message.Builder options, OptionElement option, ProtoSymbols symbols, List<String> scope) {
    try {
      Message.Builder parsed = options.getDefaultInstanceForType().newBuilderForType();
      TextFormat.merge(textFormat(option, symbols, scope), symbols.extensions(), parsed);
      options.mergeFrom((Message) withRawBytes(parsed.build()));
    } catch (TextFormat.ParseException | UninitializedMessageException e) {
      options.addRepeatedField(
          options.getDescriptorForType().findFieldByName(UNINTERPRETED),
          UninterpretedOption.newBuilder()
              .setAggregateValue(ProtoPrinter.assignment(option))
              .build());
    }
  }

  /** Wire reads an escaped byte as a character, which the text format has encoded in UTF-8. */
  private static Object withRawBytes(Object value) {
    if (value instanceof Message message) {
      Message.Builder out = message.toBuilder();
      message.getAllFields().forEach((field, inner) -> out.setField(field, withRawBytes(inner)));
      return out.build();
    }
    if (value instanceof List<?> items) {
      return items.stream().map(ProtoOptions::withRawBytes).toList();
    }
    return value instanceof ByteString bytes
        ? ByteString.copyFrom(bytes.toStringUtf8(), StandardCharsets.ISO_8859_1)
        : value;
  }

  /** Returns each option as {@code name = value}. */
  static List<String> assignments(Message options) {
    List<String> assignments = new ArrayList<>();
    options
        .getAllFields()
        .forEach(
            (field, values) -> {
              String name = field.isExtension() ? "(" + field.getFullName() + ")" : field.getName();
              for (Object value : field.isRepeated() ? (List<?>) values : List.of(values)) {
                if (!(value instanceof UninterpretedOption unknown)) {
                  assignments.add(name + " = " + literal(field, value));
                } else if (unknown.getNameCount() == 0) {
                  assignments.add(unknown.getAggregateValue());
                }
              }
            });
    return assignments;
  }

  /** Removes the undeclared options from a descriptor, because clients could not load it. */
  static Message withoutUndeclared(Message descriptor) {
    Message.Builder out = descriptor.toBuilder();
    descriptor
        .getAllFields()
        .forEach(
            (field, value) -> {
              if (field.getName().equals(UNINTERPRETED)) {
                out.clearField(field);
              } else if (value instanceof Message inner) {
                out.setField(field, withoutUndeclared(inner));
              } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                out.setField(
                    field,
                    ((List<?>) value)
                        .stream().map(inner -> withoutUndeclared((Message) inner)).toList());
              }
            });
    return out.build();
  }

  static String literal(FieldDescriptor field, Object value) {
    if (value instanceof List<?> items) {
      return items.stream()
          .map(item -> literal(field, item))
          .collect(Collectors.joining(",", "[", "]"));
    }
    return switch (field.getType()) {
      case STRING -> ProtoSyntax.quote((String) value);
      case BYTES -> '"' + TextFormat.escapeBytes((ByteString) value) + '"';
      case UINT32, FIXED32 -> Integer.toUnsignedString((Integer) value);
      case UINT64, FIXED64 -> Long.toUnsignedString((Long) value);
      case FLOAT, DOUBLE -> value.toString().replace("Infinity", "inf").replace("NaN", "nan");
      case MESSAGE, GROUP -> aggregate((Message) value);
      default -> value.toString();
    };
  }

  private static String aggregate(Message message) {
    StringJoiner members = new StringJoiner(",", "{", "}");
    message
        .getAllFields()
        .forEach(
            (field, value) -> {
              String name = field.isExtension() ? "[" + field.getFullName() + "]" : field.getName();
              members.add(name + ": " + literal(field, value));
            });
    return members.toString();
  }

  /** Rewrites {@code (a).b.c = 1} as {@code [pkg.a] {b {c: 1}}}. */
  private static String textFormat(OptionElement option, ProtoSymbols symbols, List<String> scope) {
    String value =
        option.getValue() instanceof OptionElement member
            ? " {" + textFormat(member, symbols, scope) + "}"
            : ": " + ProtoPrinter.valueOf(option);
    String name = option.getName();
    if (option.isParenthesized()) {
      return "["
          + symbols.extension(scope, name).map(GenericDescriptor::getFullName).orElse(name)
          + "]"
          + value;
    }
    String[] path = name.split("\\.", -1);
    return String.join(" {", path) + value + "}".repeat(path.length - 1);
  }
}
