package milena.testing;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import javassist.ClassPool;
import javassist.CtBehavior;
import javassist.CtClass;
import javassist.CtMethod;
import javassist.LoaderClassPath;
import javassist.Modifier;
import javassist.NotFoundException;
import javassist.bytecode.BadBytecode;
import javassist.bytecode.BootstrapMethodsAttribute;
import javassist.bytecode.CodeAttribute;
import javassist.bytecode.CodeIterator;
import javassist.bytecode.ConstPool;
import javassist.bytecode.Descriptor;
import javassist.bytecode.Opcode;
import milena.common.SinceKafka;

/**
 * Finds the classes, fields and methods that code would miss with other libraries than it was
 * compiled against. The JVM finds a missing name only when its line runs.
 */
public final class Linkage {
  private final ClassPool pool = new ClassPool();
  private final Set<String> problems = new TreeSet<>();
  private final ClassLoader loader;
  private final Predicate<String> isLibrary;

  private Linkage(ClassLoader loader, Predicate<String> isLibrary) {
    this.loader = loader;
    this.isLibrary = isLibrary;
    pool.appendClassPath(new LoaderClassPath(loader));
  }

  /**
   * Checks these classes, except code that is marked with {@link SinceKafka}.
   *
   * @param isLibrary selects by name the classes whose methods are looked up
   */
  public static Set<String> problems(
      List<String> classes, ClassLoader loader, Predicate<String> isLibrary) throws Exception {
    Linkage links = new Linkage(loader, isLibrary);
    for (String name : classes) {
      links.check(links.pool.get(name));
    }
    return links.problems;
  }

  private void check(CtClass type) throws Exception {
    if (isMarked(type)) {
      return;
    }
    for (CtBehavior code : type.getDeclaredBehaviors()) {
      if (!isMarked(code)) {
        checkCode(code);
      }
    }
    try {
      // Reflection makes the JVM verify the class, without running its initialiser.
      Class.forName(type.getName(), false, loader).getDeclaredConstructors();
    } catch (LinkageError e) {
      problems.add(type.getName() + " can't be loaded, so mark it or split it: " + e);
      return;
    }
    if (!Modifier.isAbstract(type.getModifiers())) {
      for (CtMethod method : type.getMethods()) {
        if (Modifier.isAbstract(method.getModifiers()) && isLibrary.test(method.getLongName())) {
          problems.add(type.getName() + " doesn't implement " + method.getLongName());
        }
      }
    }
  }

  private static boolean isMarked(CtClass type) throws NotFoundException {
    if (type.hasAnnotation(SinceKafka.class)) {
      return true;
    }
    CtClass outer = type.getDeclaringClass();
    return outer != null && isMarked(outer);
  }

  /** The body of a lambda is a method, lambda$NAME$NUMBER, that is named after its place. */
  private static boolean isMarked(CtBehavior code) {
    return code.hasAnnotation(SinceKafka.class)
        || code.getName().startsWith("lambda$")
            && Arrays.stream(code.getDeclaringClass().getDeclaredBehaviors())
                .filter(place -> code.getName().startsWith("lambda$" + nameInLambdas(place) + "$"))
                .anyMatch(place -> place.hasAnnotation(SinceKafka.class));
  }

  private static String nameInLambdas(CtBehavior code) {
    return code instanceof CtMethod ? code.getName() : "new";
  }

  private void checkCode(CtBehavior code) throws BadBytecode {
    String place = code.getDeclaringClass().getName() + "." + code.getMethodInfo2().getName();
    try {
      requireTypes(code.getSignature());
    } catch (NotFoundException e) {
      problems.add(place + " needs " + e.getMessage());
    }
    for (int constant : constantsOf(code.getMethodInfo2().getCodeAttribute())) {
      try {
        require(code.getDeclaringClass(), constant);
      } catch (NotFoundException e) {
        problems.add(place + " needs " + e.getMessage());
      }
    }
  }

  /** The entries of the constant pool that instructions and catch clauses use. */
  private static List<Integer> constantsOf(CodeAttribute code) throws BadBytecode {
    List<Integer> constants = new ArrayList<>();
    if (code == null) {
      return constants;
    }
    for (CodeIterator steps = code.iterator(); steps.hasNext(); ) {
      int at = steps.next();
      int op = steps.byteAt(at);
      if (op == Opcode.LDC) {
        constants.add(steps.byteAt(at + 1));
      } else if (op >= Opcode.GETSTATIC && op <= Opcode.NEW
          || List.of(Opcode.LDC_W, Opcode.ANEWARRAY, Opcode.CHECKCAST, Opcode.INSTANCEOF)
              .contains(op)) {
        constants.add(steps.u16bitAt(at + 1));
      }
    }
    for (int i = 0; i < code.getExceptionTable().size(); i++) {
      constants.add(code.getExceptionTable().catchType(i));
    }
    constants.removeIf(constant -> constant == 0); // a finally clause
    return constants;
  }

  private void require(CtClass user, int at) throws NotFoundException {
    ConstPool names = user.getClassFile2().getConstPool();
    switch (names.getTag(at)) {
      case ConstPool.CONST_Class -> pool.get(names.getClassInfo(at));
      case ConstPool.CONST_Fieldref -> {
        CtClass owner = pool.get(names.getFieldrefClassName(at));
        // The compiler's table for a switch skips the constants that an enum lacks.
        if (!isSwitchTable(user)) {
          owner.getField(names.getFieldrefName(at), names.getFieldrefType(at));
        }
      }
      case ConstPool.CONST_Methodref, ConstPool.CONST_InterfaceMethodref -> {
        int member = names.getMemberNameAndType(at);
        requireMethod(
            names.getClassInfo(names.getMemberClass(at)),
            names.getUtf8Info(names.getNameAndTypeName(member)),
            names.getUtf8Info(names.getNameAndTypeDescriptor(member)));
      }
      case ConstPool.CONST_MethodHandle -> require(user, names.getMethodHandleIndex(at));
      case ConstPool.CONST_MethodType ->
          requireTypes(names.getUtf8Info(names.getMethodTypeInfo(at)));
      case ConstPool.CONST_InvokeDynamic -> {
        requireTypes(names.getInvokeDynamicType(at));
        var sites =
            (BootstrapMethodsAttribute)
                user.getClassFile2().getAttribute(BootstrapMethodsAttribute.tag);
        for (int argument : sites.getMethods()[names.getInvokeDynamicBootstrap(at)].arguments) {
          require(user, argument);
        }
      }
      default -> {}
    }
  }

  private static boolean isSwitchTable(CtClass type) {
    return Arrays.stream(type.getDeclaredFields())
        .anyMatch(field -> field.getName().startsWith("$SwitchMap$"));
  }

  private void requireMethod(String owner, String name, String descriptor)
      throws NotFoundException {
    if (isLibrary.test(owner) && name.equals("<init>")) {
      pool.get(owner).getConstructor(descriptor);
    } else if (isLibrary.test(owner)) {
      try {
        pool.get(owner).getMethod(name, descriptor);
      } catch (NotFoundException e) {
        throw new NotFoundException(owner + "." + name + descriptor);
      }
    }
  }

  private void requireTypes(String descriptor) throws NotFoundException {

    Descriptor.getParameterTypes(descriptor, pool);
    Descriptor.getReturnType(descriptor, pool);
  }
}
