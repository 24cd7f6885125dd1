package milena.power;

import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.CallSite;
import java.lang.invoke.ConstantCallSite;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.regex.Pattern;
import org.junit.runner.notification.RunNotifier;
import org.junit.runners.BlockJUnit4ClassRunner;
import org.junit.runners.model.InitializationError;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.ClassWriter;
import org.springframework.asm.Handle;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;

/**
 * Runs a test with its own copy of the classes of Milena and Ratis, in which each call that changes
 * or forces a file goes through {@link Disk#call}, or what {@link WatchedBy} names. A file system
 * provider would not do: Ratis names its files by {@code java.io.File}.
 */
public final class WatchedClasses extends BlockJUnit4ClassRunner {
  private static final Pattern COPIED =
      Pattern.compile("milena\\..*|org\\.apache\\.ratis\\.(?!thirdparty|proto\\.).*");
  private static final Pattern WATCHED =
      Pattern.compile(
          "java/nio/file/Files\\.(move|copy|delete|create|write|newOutput|newBufferedW).*"
              + "|java/nio/channels/FileChannel\\.(open|write|truncate|force|map)");
  private static final Handle LINK =
      new Handle(
          Opcodes.H_INVOKESTATIC,
          "milena/power/WatchedClasses",
          "link",
          MethodType.methodType(
                  CallSite.class,
                  MethodHandles.Lookup.class,
                  String.class,
                  MethodType.class,
                  MethodHandle.class,
                  String.class)
              .toMethodDescriptorString(),
          false);

  public WatchedClasses(Class<?> test) throws InitializationError, ClassNotFoundException {
    super(new Loader(watcherOf(test)).loadClass(test.getName()));
  }

  private static String watcherOf(Class<?> test) {
    WatchedBy named = test.getAnnotation(WatchedBy.class);
    return (named == null ? Disk.class : named.value()).getName();
  }

  /** Ratis and Akka look classes up by name, in the thread's loader. */
  @Override
  public void run(RunNotifier notifier) {
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    Thread.currentThread().setContextClassLoader(getTestClass().getJavaClass().getClassLoader());
    try {
      super.run(notifier);
    } finally {
      Thread.currentThread().setContextClassLoader(before);
    }
  }

  /** Called by the JVM for each rewritten call. */
  public static CallSite link(
      MethodHandles.Lookup caller,
      String name,
      MethodType type,
      MethodHandle original,
      String watcher)
      throws ReflectiveOperationException {
    MethodType general =
        MethodType.methodType(Object.class, String.class, MethodHandle.class, Object[].class);
    MethodHandle call = MethodHandles.lookup().findStatic(Class.forName(watcher), "call", general);
    return new ConstantCallSite(
        MethodHandles.insertArguments(call, 0, name, original.asFixedArity())
            .asCollector(Object[].class, type.parameterCount())
            .asType(type));
  }

  private static final class Loader extends ClassLoader {
    private final String watcher;

    Loader(String watcher) {
      super(WatchedClasses.class.getClassLoader());
      this.watcher = watcher;
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve)
        throws ClassNotFoundException {
      if (!COPIED.matcher(name).matches()) {
        return super.loadClass(name, resolve);
      }
      Class<?> loaded = findLoadedClass(name);
      return loaded != null ? loaded : findClass(name);
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
      try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
        if (in == null) {
          throw new ClassNotFoundException(name);
        }
        byte[] bytes =
            name.startsWith("milena.power.") ? in.readAllBytes() : rewritten(in, watcher);
        return defineClass(name, bytes, 0, bytes.length);
      } catch (IOException e) {
        throw new ClassNotFoundException(name, e);
      }
    }
  }

  private static byte[] rewritten(InputStream original, String watcher) throws IOException {
    ClassWriter writer = new ClassWriter(0);
    ClassVisitor methods =
        new ClassVisitor(Opcodes.ASM9, writer) {
          @Override
          public MethodVisitor visitMethod(
              int access, String name, String type, String signature, String[] exceptions) {
            return new Calls(super.visitMethod(access, name, type, signature, exceptions), watcher);
          }
        };
    new ClassReader(original).accept(methods, 0);
    return writer.toByteArray();
  }

  private static final class Calls extends MethodVisitor {
    private final String watcher;

    Calls(MethodVisitor next, String watcher) {
      super(Opcodes.ASM9, next);
      this.watcher = watcher;
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String name, String type, boolean isInterface) {
      if (!owner.startsWith("java/nio/") || !WATCHED.matcher(owner + "." + name).matches()) {
        super.visitMethodInsn(opcode, owner, name, type, isInterface);
      } else if (opcode == Opcodes.INVOKESTATIC) {
        Handle original = new Handle(Opcodes.H_INVOKESTATIC, owner, name, type, false);
        super.visitInvokeDynamicInsn(name, type, LINK, original, watcher);
      } else {
        Handle original = new Handle(Opcodes.H_INVOKEVIRTUAL, owner, name, type, false);
        super.visitInvokeDynamicInsn(
            name, "(L" + owner + ";" + type.substring(1), LINK, original, watcher);
      }
    }
  }
}
