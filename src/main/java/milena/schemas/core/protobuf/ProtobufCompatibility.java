package milena.schemas.core.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import milena.schemas.core.format.ComparisonBudget;

/** Compares two linked files. Messages are paired by name, and fields by number. */
final class ProtobufCompatibility {

  private record Pair(Descriptor reader, Descriptor writer) {}

  private final ComparisonBudget budget;
  private final List<String> reasons = new ArrayList<>();
  private final Set<Pair> seen = new HashSet<>();
  private final Deque<Pair> pending = new ArrayDeque<>();

  ProtobufCompatibility(ComparisonBudget budget) {
    this.budget = budget;
  }

  List<String> reasons(FileDescriptor reader, FileDescriptor writer) {
    if (!reader.getPackage().equals(writer.getPackage())) {
      reasons.add(
          "the reader's package is '%s', but the writer's is '%s'"
              .formatted(reader.getPackage(), writer.getPackage()));
    }
    pairByName(reader::findMessageTypeByName, writer.getMessageTypes());
    while (!pending.isEmpty()) {
      Pair pair = pending.remove();
      if (seen.add(pair)) {
        compareFields(pair.reader, pair.writer);
        compareOneofs(pair.reader, pair.writer);
      }
    }
    return reasons;
  }

  private void pairByName(Function<String, Descriptor> readers, List<Descriptor> writers) {
    for (Descriptor writer : writers) {
      if (writer.getOptions().getMapEntry()) {
        continue;
      }
      Descriptor reader = readers.apply(writer.getName());
      if (reader == null) {
        report(writer, "the reader lacks this message of the writer");
      } else {
        pending.add(new Pair(reader, writer));
        pairByName(reader::findNestedTypeByName, writer.getNestedTypes());
      }
    }
  }

  private void compareFields(Descriptor reader, Descriptor writer) {
    budget.spend(1 + reader.getFields().size() + writer.getFields().size());
    for (FieldDescriptor field : reader.getFields()) {
      FieldDescriptor written = writer.findFieldByNumber(field.getNumber());
      if (written != null) {
        compareField(field.getFullName(), field, written);
      } else if (field.isRequired()) {
        report(field, "only the reader has this required field");
      }
    }
    for (FieldDescriptor written : writer.getFields()) {
      if (written.isRequired() && reader.findFieldByNumber(written.getNumber()) == null) {
        report(written, "only the writer has this required field");
      }
    }
  }

  private void compareField(String path, FieldDescriptor reader, FieldDescriptor writer) {
    if (!encodingOf(reader).equals(encodingOf(writer))) {
      report(
          path,
          "the reader's %s cannot read the writer's %s; use a new field number"
              .formatted(typeOf(reader), typeOf(writer)));
    } else if (reader.isRepeated() != writer.isRepeated() && reader.getLiteType().isPackable()) {
      report(
          path,
          "only the %s's field is repeated; use a new field number"
              .formatted(reader.isRepeated() ? "reader" : "writer"));
    } else if (reader.isMapField()) {
      for (FieldDescriptor part : reader.getMessageType().getFields()) {
        budget.spend(1);
        FieldDescriptor written = writer.getMessageType().findFieldByNumber(part.getNumber());
        if (written != null) {
          compareField(reader.getFullName() + "." + part.getName(), part, written);
        }
      }
    } else if (reader.getType() == FieldDescriptor.Type.MESSAGE) {
      pending.add(new Pair(reader.getMessageType(), writer.getMessageType()));
    }
  }

  private void compareOneofs(Descriptor reader, Descriptor writer) {
    Map<String, List<FieldDescriptor>> writerOneofs = new HashMap<>();
    writer.getRealOneofs().forEach(oneof -> writerOneofs.put(oneof.getName(), oneof.getFields()));
    for (OneofDescriptor oneof : reader.getRealOneofs()) {
      for (FieldDescriptor written : writerOneofs.getOrDefault(oneof.getName(), List.of())) {
        FieldDescriptor field = reader.findFieldByNumber(written.getNumber());
        if (field == null || field.getContainingOneof() != oneof) {
          report(
              written,
              "the reader's oneof " + oneof.getName() + " lacks this field of the writer's");
        }
      }
      long independent =
          oneof.getFields().stream()
              .map(field -> writer.findFieldByNumber(field.getNumber()))
              .filter(Objects::nonNull)
              .map(
                  written ->
                      written.getContainingOneof() == null ? written : written.getContainingOneof())
              .distinct()
              .count();
      if (independent > 1) {
        report(oneof, "the writer can set several fields of the reader's oneof together");
      }
    }
  }

  /** Types with the same encoding can read each other. */
  private static String encodingOf(FieldDescriptor field) {
    return switch (field.getType()) {
      case INT32, INT64, UINT32, UINT64, BOOL, ENUM -> "varint";
      case SINT32, SINT64 -> "zigzag";
      case FIXED32, SFIXED32 -> "fixed32";
      case FIXED64, SFIXED64 -> "fixed64";
      case STRING, BYTES -> "bytes";
      case FLOAT, DOUBLE, MESSAGE, GROUP -> typeOf(field);
    };
  }

  private static String typeOf(FieldDescriptor field) {
    if (field.getType() != FieldDescriptor.Type.MESSAGE) {
      return ProtoSyntax.keyword(field.getType());
    }
    Descriptor message = field.getMessageType();
    int packageChars = message.getFile().getPackage().length();
    return field.isMapField()
        ? "map"
        : "message " + message.getFullName().substring(packageChars == 0 ? 0 : packageChars + 1);
  }

  private void report(GenericDescriptor where, String reason) {
    report(where.getFullName(), reason);
  }

  private void report(String path, String reason) {
    if (reasons.size() < ComparisonBudget.MAX_REASONS) {
      reasons.add(path + ": " + reason);
    }
  }
}
