package milena.schemas.core.protobuf;

import static milena.schemas.core.protobuf.ProtoSyntax.only;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MessageOptions;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.squareup.wire.Syntax;
import com.squareup.wire.schema.Field.Label;
import com.squareup.wire.schema.internal.parser.EnumConstantElement;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.ExtendElement;
import com.squareup.wire.schema.internal.parser.ExtensionsElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.OneOfElement;
import com.squareup.wire.schema.internal.parser.OptionElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ReservedElement;
import com.squareup.wire.schema.internal.parser.RpcElement;
import com.squareup.wire.schema.internal.parser.ServiceElement;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import kotlin.ranges.IntRange;
import milena.schemas.core.format.InvalidSchema;

/** Turns a syntax tree into a descriptor. Names that the symbols lack are left to the linker. */
final class DescriptorCompiler {

  private static final Map<String, Type> SCALARS =
      EnumSet.complementOf(EnumSet.of(Type.TYPE_MESSAGE, Type.TYPE_ENUM, Type.TYPE_GROUP)).stream()
          .collect(
              Collectors.toMap(
                  type -> ProtoSyntax.keyword(type).replace("type_", ""), type -> type));

  private final ProtoSymbols symbols;
  private final boolean isProto3;

  /** The parts of the package, followed by the enclosing messages. */
  private final List<String> scope = new ArrayList<>();

  private DescriptorCompiler(ProtoSymbols symbols, boolean isProto3) {
    this.symbols = symbols;
    this.isProto3 = isProto3;
  }

  static FileDescriptorProto compile(String name, ProtoFileElement file, ProtoSymbols symbols) {
    return new DescriptorCompiler(symbols, file.getSyntax() == Syntax.PROTO_3)
        .file(file)
        .setName(name)
        .build();
  }

  private FileDescriptorProto.Builder file(ProtoFileElement file) {
    var out = FileDescriptorProto.newBuilder().addAllDependency(file.getImports());
    file.getPublicImports()
        .forEach(name -> out.addPublicDependency(out.getDependencyCount()).addDependency(name));
    file.getWeakImports()
        .forEach(name -> out.addWeakDependency(out.getDependencyCount()).addDependency(name));
    if (isProto3) {
      out.setSyntax("proto3");
    }
    if (file.getPackageName() != null) {
      out.setPackage(file.getPackageName());
      scope.addAll(List.of(file.getPackageName().split("\\.")));
    }
    options(file.getOptions(), out::getOptionsBuilder);
    only(MessageElement.class, file.getTypes()).forEach(type -> out.addMessageType(message(type)));
    only(EnumElement.class, file.getTypes()).forEach(type -> out.addEnumType(enumeration(type)));
    file.getServices().forEach(service -> out.addService(service(service)));
    return out.addAllExtension(extensions(file.getExtendDeclarations()));
  }

  private DescriptorProto.Builder message(MessageElement message) {
    if (!message.getGroups().isEmpty()
        || message.getOneOfs().stream().anyMatch(oneof -> !oneof.getGroups().isEmpty())) {
      throw new InvalidSchema(message.getName() + ": groups are not supported; use a message");
    }
    var out = DescriptorProto.newBuilder().setName(message.getName());
    scope.add(message.getName());
    options(message.getOptions(), out::getOptionsBuilder);
    // The declared messages precede the map entries, so that they keep their message indexes.
    only(MessageElement.class, message.getNestedTypes())
        .forEach(type -> out.addNestedType(message(type)));
    only(EnumElement.class, message.getNestedTypes())
        .forEach(type -> out.addEnumType(enumeration(type)));
    addFields(message, out);
    for (ReservedElement reserved : message.getReserveds()) {
      out.addAllReservedName(only(String.class, reserved.getValues()));
      ranges(
          reserved.getValues(),
          (first, last) -> out.addReservedRangeBuilder().setStart(first).setEnd(last + 1));
    }
    for (ExtensionsElement range : message.getExtensions()) {
      ranges(
          range.getValues(),
          (first, last) ->
              options(
                  range.getOptions(),
                  out.addExtensionRangeBuilder().setStart(first).setEnd(last + 1)
                      ::getOptionsBuilder));
    }
    out.addAllExtension(extensions(message.getExtendDeclarations()));
    scope.remove(scope.size() - 1);
    return out;
  }

  private void addFields(MessageElement message, DescriptorProto.Builder out) {
    for (OneOfElement oneof : message.getOneOfs()) {
      options(
          oneof.getOptions(),
          out.addOneofDeclBuilder().setName(oneof.getName())::getOptionsBuilder);
    }
    for (FieldElement element : message.getFields()) {
      FieldDescriptorProto.Builder field = field(element);
      if (element.getType().startsWith("map<")) {
        out.addNestedType(mapEntry(element));
        typed(field, ProtoSyntax.entryName(element.getName()))
            .setLabel(FieldDescriptorProto.Label.LABEL_REPEATED);
      } else if (field.getProto3Optional()) {
        // In proto3, an optional field is the only member of a synthetic oneof.
        field.setOneofIndex(out.getOneofDeclCount());
        out.addOneofDeclBuilder().setName("_" + element.getName());
      }
      out.addField(field);
    }
    for (int i = 0; i < message.getOneOfs().size(); i++) {
      for (FieldElement element : message.getOneOfs().get(i).getFields()) {
        out.addField(field(element).setOneofIndex(i));
      }
    }
  }

  private DescriptorProto.Builder mapEntry(FieldElement map) {
    String[] types =
        map.getType().substring("map<".length(), map.getType().length() - 1).split(",", 2);
    if (!types[0].matches("string|bool|\\w+(32|64)") || !SCALARS.containsKey(types[0])) {
      throw new InvalidSchema(map.getName() + ": a map's key must be an integer, bool or string");
    }
    return DescriptorProto.newBuilder()
        .setName(ProtoSyntax.entryName(map.getName()))
        .setOptions(MessageOptions.newBuilder().setMapEntry(true))
        .addField(field("key", 1, types[0]))
        .addField(field("value", 2, types[1].strip()));
  }

  private FieldDescriptorProto.Builder field(FieldElement field) {
    var out = field(field.getName(), field.getTag(), field.getType());
    if (field.getLabel() != null) {
      out.setLabel(FieldDescriptorProto.Label.valueOf("LABEL_" + field.getLabel().name()));
    }
    if (isProto3 && field.getLabel() == Label.OPTIONAL) {
      out.setProto3Optional(true);
    }
    if (field.getJsonName() != null) {
      out.setJsonName(field.getJsonName());
    }
    String value = field.getDefaultValue();
    if (value != null) {
      out.setDefaultValue(
          out.getType() == Type.TYPE_BYTES
              ? TextFormat.escapeBytes(value.getBytes(StandardCharsets.ISO_8859_1))
              : value);
    }
    options(field.getOptions(), out::getOptionsBuilder);
    return out;
  }

  private FieldDescriptorProto.Builder field(String name, int number, String type) {
    if (number > ProtoSyntax.MAX_FIELD_NUMBER) {
      throw new InvalidSchema(name + ": the field number exceeds " + ProtoSyntax.MAX_FIELD_NUMBER);
    }
    return typed(FieldDescriptorProto.newBuilder(), type)
        .setName(name)
        .setNumber(number)
        .setLabel(FieldDescriptorProto.Label.LABEL_OPTIONAL);
  }

  private FieldDescriptorProto.Builder typed(FieldDescriptorProto.Builder field, String type) {
    if (SCALARS.containsKey(type)) {
      return field.setType(SCALARS.get(type));
    }
    symbols
        .type(scope, type)
        .ifPresent(
            found ->
                field.setType(found instanceof Descriptor ? Type.TYPE_MESSAGE : Type.TYPE_ENUM));
    return field.setTypeName(fullName(type));
  }

  private List<FieldDescriptorProto> extensions(List<ExtendElement> blocks) {
    List<FieldDescriptorProto> fields = new ArrayList<>();
    for (ExtendElement block : blocks) {
      block
          .getFields()
          .forEach(
              field -> fields.add(field(field).setExtendee(fullName(block.getName())).build()));
    }
    return fields;
  }

  private EnumDescriptorProto.Builder enumeration(EnumElement type) {
    var out = EnumDescriptorProto.newBuilder().setName(type.getName());
    options(type.getOptions(), out::getOptionsBuilder);
    for (EnumConstantElement value : type.getConstants()) {
      options(
          value.getOptions(),
          out.addValueBuilder().setName(value.getName()).setNumber(value.getTag())
              ::getOptionsBuilder);
    }
    for (ReservedElement reserved : type.getReserveds()) {
      out.addAllReservedName(only(String.class, reserved.getValues()));
      // An enum's range includes its end, and its max is higher than that of field numbers.
      ranges(
          reserved.getValues(),
          (first, last) ->
              out.addReservedRangeBuilder()
                  .setStart(first)
                  .setEnd(last == ProtoSyntax.MAX_FIELD_NUMBER ? Integer.MAX_VALUE : last));
    }
    return out;
  }

  private ServiceDescriptorProto.Builder service(ServiceElement service) {
    var out = ServiceDescriptorProto.newBuilder().setName(service.getName());
    options(service.getOptions(), out::getOptionsBuilder);
    for (RpcElement rpc : service.getRpcs()) {
      var method =
          out.addMethodBuilder()
              .setName(rpc.getName())
              .setInputType(fullName(rpc.getRequestType()))
              .setOutputType(fullName(rpc.getResponseType()))
              .setClientStreaming(rpc.getRequestStreaming())
              .setServerStreaming(rpc.getResponseStreaming());
      options(rpc.getOptions(), method::getOptionsBuilder);
    }
    return out;
  }

  private String fullName(String type) {
    return symbols.type(scope, type).map(found -> "." + found.getFullName()).orElse(type);
  }

  private void options(List<OptionElement> options, Supplier<Message.Builder> target) {
    options.forEach(option -> ProtoOptions.set(target.get(), option, symbols, scope));
  }

  private static void ranges(List<Object> values, BiConsumer<Integer, Integer> firstAndLast) {
    only(Integer.class, values).forEach(number -> firstAndLast.accept(number, number));
    only(IntRange.class, values)
        .forEach(range -> firstAndLast.accept(range.getFirst(), range.getLast()));
  }
}
