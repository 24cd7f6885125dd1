package milena.testkit;

import java.util.List;
import milena.testkit.process.Bundle;
import milena.testkit.process.ChildJvm;

/**
 * Chooses where nodes run: in a process of their own if there is a {@link Bundle}, as with {@code
 * milena-test}; else in this JVM. One process holds all nodes of this JVM's tests.
 */
final class Hosts {
  /** More options for the nodes' JVM, separated by spaces. */
  private static final String OPTIONS_PROPERTY = "milena.test.options";

  /** {@code milena-test} has this package only in its bundle, so its classes go by name. */
  private static final String INSIDE = "milena.testkit.inside.";

  private static ChildJvm process;

  private Hosts() {}

  static Nodes start(Nodes.Plan plan) {
    if (!Bundle.exists()) {
      return inside().start(plan);
    }
    ChildJvm child = outside();
    Nodes nodes = child.served(Nodes.Host.class).start(plan);
    child.archiveClasses();
    return nodes;
  }

  private static synchronized ChildJvm outside() {
    if (process == null || process.hasEnded()) {
      String options = System.getProperty(OPTIONS_PROPERTY, "").strip();
      process =
          ChildJvm.start(
              Bundle.open(),
              INSIDE + "HostProcess",
              options.isEmpty() ? List.of() : List.of(options.split("\\s+")));
    }
    return process;
  }

  private static Nodes.Host inside() {
    try {
      return Class.forName(INSIDE + "LocalHost")
          .asSubclass(Nodes.Host.class)
          .getConstructor()
          .newInstance();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(
          "The class path has neither milena nor all of milena-test", e);
    }
  }
}
