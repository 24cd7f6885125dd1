package milena.upgrade;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ModifiersTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.BeforeClass;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/**
 * The public API is what the files in {@code deploy/public-api.txt} declare as public, unless its
 * Javadoc has the tag {@code hidden}.
 */
public class ApiBoundaryTest extends JUnitSuite {
  private static final List<Declaration> API = new ArrayList<>();

  /**
   * @param signature has the names of the types that a caller sees
   * @param imports the file's imports of Milena's types
   */
  private record Declaration(
      String name, boolean isDocumented, String signature, List<String> imports) {}

  @BeforeClass
  public static void parse() throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
      var sources = files.getJavaFileObjectsFromPaths(apiFiles());
      JavacTask task = (JavacTask) compiler.getTask(null, files, null, null, null, sources);
      for (CompilationUnitTree file : task.parse()) {
        for (Tree type : file.getTypeDecls()) {
          collect(
              Trees.instance(task),
              new TreePath(new TreePath(file), type),
              file.getPackageName() + ".");
        }
      }
    }
    assertTrue("the API was found", API.size() > 400);
  }

  @Test
  public void everyTypeAndMethodHasJavadoc() {
    assertEquals("", namesOf(each -> !each.isDocumented()));
  }

  @Test
  public void noSignatureHasAnInternalType() {
    Set<String> names = API.stream().map(Declaration::name).collect(Collectors.toSet());
    assertEquals(
        "",
        namesOf(
            each ->
                each.imports().stream()
                    .filter(type -> !names.contains(type))
                    .map(type -> type.substring(type.lastIndexOf('.') + 1))
                    .anyMatch(List.of(each.signature().split("\\W+"))::contains)));
  }

  private static String namesOf(Predicate<Declaration> isWrong) {
    return API.stream().filter(isWrong).map(Declaration::name).collect(Collectors.joining("\n"));
  }

  private static List<Path> apiFiles() throws IOException {
    List<Path> files = new ArrayList<>();
    for (String line : Files.readAllLines(Path.of("deploy/public-api.txt"))) {
      int slash = line.lastIndexOf('/');
      Path directory = Path.of("src/main/java/milena", line.substring(0, slash));
      try (DirectoryStream<Path> matches =
          Files.newDirectoryStream(directory, line.substring(slash + 1))) {
        matches.forEach(files::add);
      }
    }
    return files;
  }

  private static void collect(Trees trees, TreePath path, String prefix) {
    String javadoc = trees.getDocComment(path);
    if (javadoc != null && javadoc.contains("@hidden")) {
      return;
    }
    List<String> imports =
        path.getCompilationUnit().getImports().stream()
            .map(each -> each.getQualifiedIdentifier().toString())
            .filter(name -> name.startsWith("milena."))
            .toList();
    if (path.getLeaf() instanceof ClassTree type && isVisible(path, type.getModifiers())) {
      String name = prefix + type.getSimpleName();
      API.add(new Declaration(name, javadoc != null, "", imports));
      type.getMembers().forEach(member -> collect(trees, new TreePath(path, member), name + "."));
    } else if (path.getLeaf() instanceof MethodTree method
        && isVisible(path, method.getModifiers())) {
      API.add(
          new Declaration(
              prefix + method.getName() + "(" + method.getParameters() + ")",
              javadoc != null || isDocumentedElsewhere(path, method),
              method.getReturnType() + " " + method.getParameters(),
              imports));
    }
  }

  /** A record's own comment describes its constructors. */
  private static boolean isDocumentedElsewhere(TreePath path, MethodTree method) {
    return method.getModifiers().toString().contains("@Override")
        || method.getReturnType() == null && ownerKind(path) == Tree.Kind.RECORD;
  }

  private static boolean isVisible(TreePath path, ModifiersTree modifiers) {
    String flags = modifiers.getFlags().toString();
    return ownerKind(path) == Tree.Kind.INTERFACE || ownerKind(path) == Tree.Kind.ANNOTATION_TYPE
        ? !flags.contains("private")
        : Stream.of("public", "protected").anyMatch(flags::contains);
  }

  private static Tree.Kind ownerKind(TreePath path) {
    return path.getParentPath().getLeaf().getKind();
  }
}
