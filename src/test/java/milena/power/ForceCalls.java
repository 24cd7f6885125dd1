package milena.power;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import milena.log.disk.DurableFiles;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Label;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.Type;

/**
 * Finds the lines of the product that force something to disk: the calls of the JDK's methods, of
 * {@code DurableFiles.replace} unless it is told not to force, and of all methods that have "force"
 * in their name and such a line.
 */
final class ForceCalls {
  private static final String REPLACE = Type.getInternalName(DurableFiles.class) + ".replace";

  private record Call(String line, String caller, String callee) {}

  private ForceCalls() {}

  /** Each as the class, a colon and the line's number. */
  static Set<String> in(Path classes) throws IOException {
    List<Call> calls = new ArrayList<>();
    try (Stream<Path> files = Files.walk(classes)) {
      for (Path file : files.filter(each -> each.toString().endsWith(".class")).toList()) {
        read(new ClassReader(Files.readAllBytes(file)), calls);
      }
    }
    Set<String> forcing =
        new HashSet<>(
            Set.of("java/nio/channels/FileChannel.force", "java/io/FileDescriptor.sync", REPLACE));
    Set<String> lines = new TreeSet<>();
    for (boolean more = true; more; ) {
      more = false;
      for (Call call : calls) {
        if (forcing.contains(call.callee()) && lines.add(call.line())) {
          more |= call.caller().matches("(?i).*\\.\\w*force\\w*") && forcing.add(call.caller());
        }
      }
    }
    return lines;
  }

  private static void read(ClassReader reader, List<Call> calls) {
    String type = reader.getClassName();
    reader.accept(
        new ClassVisitor(Opcodes.ASM9) {
          @Override
          public MethodVisitor visitMethod(
              int access, String method, String arguments, String signature, String[] exceptions) {
            return new MethodVisitor(Opcodes.ASM9) {
              private int line;
              private boolean afterFalse;

              @Override
              public void visitLineNumber(int number, Label start) {
                line = number;
              }

              @Override
              public void visitInsn(int opcode) {
                afterFalse = opcode == Opcodes.ICONST_0;
              }

              @Override
              public void visitVarInsn(int opcode, int variable) {
                afterFalse = false;
              }

              @Override
              public void visitMethodInsn(
                  int opcode, String owner, String name, String descriptor, boolean isInterface) {
                String callee = owner + "." + name;
                if (!(afterFalse && callee.equals(REPLACE))) {
                  calls.add(
                      new Call(type.replace('/', '.') + ":" + line, type + "." + method, callee));
                }
              }
            };
          }
        },
        ClassReader.SKIP_FRAMES);
  }
}
