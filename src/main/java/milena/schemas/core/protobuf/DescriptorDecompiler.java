package milena.schemas.core.protobuf;

import static milena.schemas.core.protobuf.ProtoSyntax.quote;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import milena.schemas.core.format.InvalidSchema;

/** Turns a linked descriptor into unformatted .proto text, with full names and sorted ranges. */
final class DescriptorDecompiler {

  private final StringBuilder out = new StringBuilder();
  private final boolean isProto3;
  private final boolean foldsMaps;

  private DescriptorDecompiler(FileDescriptor file, boolean foldsMaps) {
    this.isProto3 = file.toProto().getSyntax().equals("proto3");
    this.foldsMaps = foldsMaps;
  }

  /** Keeps map entries as messages, because the client's message indexes count them. */
  static String exact(FileDescriptor file) {
    return new DescriptorDecompiler(file, false).file(file);
  }

  static String withMapSyntax(FileDescriptor file) {
    return new DescriptorDecompiler(file, true).file(file);
  }

  private String file(FileDescriptor file) {
    FileDescriptorProto proto = file.toProto();
    if (proto.getSyntax().equals("editions")) {
      throw new InvalidSchema("Protobuf editions are not supported; use proto2 or proto3");
    }
    if (isProto3) {
      statement("syntax = \"proto3\"");
    }
    if (!file.getPackage().isEmpty()) {
      statement("package " + file.getPackage());
    }
    Map<Integer, String> modifiers = new HashMap<>();
    proto.getPublicDependencyList().forEach(index -> modifiers.put(index, "public "));
    proto.getWeakDependencyList().forEach(index -> modifiers.put(index, "weak "));
    for (int i = 0; i < proto.getDependencyCount(); i++) {
      statement("import " + modifiers.getOrDefault(i, "") + quote(proto.getDependency(i)));
    }
    options(file.getOptions());
    file.getMessageTypes().forEach(this::message);
    file.getEnumTypes().forEach(this::enumeration);
    extensions(file.getExtensions());
    file.getServices().forEach(this::service);
    return out.toString();
  }

  private void message(Descriptor message) {
    DescriptorProto proto = message.toProto();
    open("message " + message.getName(), message.getOptions());
    proto.getReservedRangeList().stream()
        .sorted(Comparator.comparing(range -> range.getStart()))
        .forEach(range -> statement("reserved " + range(range.getStart(), range.getEnd() - 1)));
    reservedNames(proto.getReservedNameList());
    proto.getExtensionRangeList().stream()
        .sorted(Comparator.comparing(range -> range.getStart()))
        .forEach(
            range ->
                statement(
                    "extensions " + range(range.getStart(), range.getEnd() - 1),
                    ProtoOptions.assignments(range.getOptions())));
    message.getFields().stream()
        .filter(field -> field.getRealContainingOneof() == null)
        .forEach(this::field);
    for (OneofDescriptor oneof : message.getRealOneofs()) {
      open("oneof " + oneof.getName(), oneof.getOptions());
      oneof.getFields().forEach(this::field);
      close();
    }
    Set<Descriptor> folded =
        message.getFields().stream()
            .filter(this::isFolded)
            .map(FieldDescriptor::getMessageType)
            .collect(Collectors.toSet());
    message.getNestedTypes().stream().filter(type -> !folded.contains(type)).forEach(this::message);
    message.getEnumTypes().forEach(this::enumeration);
    extensions(message.getExtensions());
    close();
  }

  private boolean isFolded(FieldDescriptor field) {
    return foldsMaps
        && field.isMapField()
        && field.getMessageType().findFieldByNumber(1) != null
        && field.getMessageType().findFieldByNumber(2) != null;
  }

  private void field(FieldDescriptor field) {
    List<String> options = ProtoOptions.assignments(field.getOptions());
    if (field.hasDefaultValue()) {
      options.add("default = " + ProtoOptions.literal(field, field.getDefaultValue()));
    }
    if (!field.getJsonName().equals(ProtoSyntax.jsonName(field.getName()))
        && !field.getJsonName().isEmpty()) {
      options.add("json_name = " + quote(field.getJsonName()));
    }
    statement(labelAndType(field) + " " + field.getName() + " = " + field.getNumber(), options);
  }

  private String labelAndType(FieldDescriptor field) {
    if (isFolded(field)) {
      Descriptor entry = field.getMessageType();
      return "map<"
          + type(entry.findFieldByNumber(1))
          + ", "
          + type(entry.findFieldByNumber(2))
          + ">";
    }
    if (field.isRepeated() || field.isRequired()) {
      return (field.isRepeated() ? "repeated " : "required ") + type(field);
    }
    boolean isOptional =
        isProto3 ? field.toProto().getProto3Optional() : field.getContainingOneof() == null;
    return (isOptional ? "optional " : "") + type(field);
  }

  private static String type(FieldDescriptor field) {
    return switch (field.getType()) {
      case MESSAGE -> "." + field.getMessageType().getFullName();
      case ENUM -> "." + field.getEnumType().getFullName();
      case GROUP ->
          throw new InvalidSchema(field.getName() + ": groups are not supported; use a message");
      default -> ProtoSyntax.keyword(field.getType());
    };
  }

  private void enumeration(EnumDescriptor type) {
    open("enum " + type.getName(), type.getOptions());
    type.toProto().getReservedRangeList().stream()
        .sorted(Comparator.comparing(range -> range.getStart()))
        .forEach(range -> statement("reserved " + range(range.getStart(), range.getEnd())));
    reservedNames(type.toProto().getReservedNameList());
    for (EnumValueDescriptor value : type.getValues()) {
      statement(
          value.getName() + " = " + value.getNumber(),
          ProtoOptions.assignments(value.getOptions()));
    }
    close();
  }

  private void extensions(List<FieldDescriptor> extensions) {
    Map<String, List<FieldDescriptor>> byMessage =
        extensions.stream()
            .collect(Collectors.groupingBy(field -> field.getContainingType().getFullName()));
    for (String message : new TreeSet<>(byMessage.keySet())) {
      open("extend ." + message, Empty.getDefaultInstance());
      byMessage.get(message).forEach(this::field);
      close();
    }
  }

  private void service(ServiceDescriptor service) {
    open("service " + service.getName(), service.getOptions());
    for (MethodDescriptor method : service.getMethods()) {
      String request =
          (method.isClientStreaming() ? "stream ." : ".") + method.getInputType().getFullName();
      String response =
          (method.isServerStreaming() ? "stream ." : ".") + method.getOutputType().getFullName();
      open(
          "rpc " + method.getName() + " (" + request + ") returns (" + response + ")",
          method.getOptions());
      close();
    }
    close();
  }

  private void reservedNames(List<String> names) {
    names.stream().sorted().forEach(name -> statement("reserved " + quote(name)));
  }

  private static String range(int first, int last) {
    return first == last
        ? String.valueOf(first)
        : first + " to " + (last == Integer.MAX_VALUE ? "max" : last);
  }

  private void options(Message options) {
    ProtoOptions.assignments(options).forEach(assignment -> statement("option " + assignment));
  }

  private void open(String head, Message options) {
    out.append(head).append(" {\n");
    options(options);
  }

  private void close() {
    out.append("}\n");
  }

  private void statement(String text, List<String> options) {
    statement(options.isEmpty() ? text : text + " [" + String.join(", ", options) + "]");
  }

  private void statement(String text) {
    out.append(text).append(";\n");
  }
}
