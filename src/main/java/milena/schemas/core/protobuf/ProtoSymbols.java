package milena.schemas.core.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.ExtensionRegistry;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The types and extensions that a file can use: its own, its imports' and their public imports'.
 */
final class ProtoSymbols {

  static final ProtoSymbols NONE = new ProtoSymbols();

  private final Map<String, GenericDescriptor> types = new HashMap<>();
  private final Map<String, GenericDescriptor> extensionsByName = new HashMap<>();
  private final ExtensionRegistry extensions = ExtensionRegistry.newInstance();
  private final Set<FileDescriptor> files = new HashSet<>();

  private ProtoSymbols() {}

  static ProtoSymbols visibleIn(FileDescriptor file) {
    ProtoSymbols symbols = new ProtoSymbols();
    symbols.add(file);
    file.getDependencies().forEach(symbols::add);
    return symbols;
  }

  ExtensionRegistry extensions() {
    return extensions;
  }

  Optional<GenericDescriptor> type(List<String> scope, String name) {
    return find(types, scope, name);
  }

  Optional<GenericDescriptor> extension(List<String> scope, String name) {
    return find(extensionsByName, scope, name);
  }

  /** Searches from the innermost scope outwards, unless the name starts with a dot. */
  private static Optional<GenericDescriptor> find(
      Map<String, GenericDescriptor> symbols, List<String> scope, String name) {
    if (name.startsWith(".")) {
      return Optional.ofNullable(symbols.get(name.substring(1)));
    }
    for (int depth = scope.size(); depth > 0 && !symbols.isEmpty(); depth--) {
      GenericDescriptor found = symbols.get(String.join(".", scope.subList(0, depth)) + "." + name);
      if (found != null) {
        return Optional.of(found);
      }
    }
    return Optional.ofNullable(symbols.get(name));
  }

  private void add(FileDescriptor file) {
    if (files.add(file)) {
      add(file.getMessageTypes(), file.getEnumTypes(), file.getExtensions());
      file.getPublicDependencies().forEach(this::add);
    }
  }

  private void add(
      List<Descriptor> messages,
      List<EnumDescriptor> enums,
      List<FieldDescriptor> extensionFields) {
    enums.forEach(type -> types.put(type.getFullName(), type));
    for (Descriptor message : messages) {
      types.put(message.getFullName(), message);
      add(message.getNestedTypes(), message.getEnumTypes(), message.getExtensions());
    }
    for (FieldDescriptor field : extensionFields) {
      extensionsByName.put(field.getFullName(), field);
      if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
        extensions.add(field, DynamicMessage.getDefaultInstance(field.getMessageType()));
      } else {
        extensions.add(field);
      }
    }
  }
}
