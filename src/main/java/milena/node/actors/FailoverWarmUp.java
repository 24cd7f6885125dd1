package milena.node.actors;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import milena.broker.controller.ControllerSettings;
import milena.broker.controller.ControllerWarmUp;

/**
 * Loads the code of a failover once after a start, so that producers need not wait for it. It does
 * nothing on a single node, and needs a blocking dispatcher.
 */
final class FailoverWarmUp {
  /** Names the build's class list. {@code bin/milena} sets it with a class-data archive. */
  static final String CLASSES_PROPERTY = "milena.class-list";

  /** The node's replicas catch up first. */
  private static final Duration DELAY = Duration.ofMillis(1500);

  private static final Pattern WANTED =
      Pattern.compile("^(milena|akka|org/apache/ratis)/\\S+", Pattern.MULTILINE);

  private FailoverWarmUp() {}

  static Behavior<Path> create(Path classList, NodeCore core, ControllerSettings controller) {
    return Behaviors.withTimers(
        timers -> {
          timers.startSingleTimer(classList, DELAY);
          return Behaviors.receive(
              (context, list) -> {
                if (core.images().current().membership().nodes().size() > 1) {
                  if (controller.node().isController()) {
                    context.spawnAnonymous(ControllerWarmUp.create(controller, core.run()));
                  }
                  link(list, FailoverWarmUp.class.getClassLoader());
                }
                return Behaviors.ignore();
              });
        });
  }

  /** Runs no static initializer. */
  static void link(Path classList, ClassLoader loader) throws IOException {
    for (Matcher names = WANTED.matcher(Files.readString(classList)); names.find(); ) {
      try {
        // Reflection links the class.
        Class.forName(names.group().replace('/', '.'), false, loader).getConstructors();
      } catch (ClassNotFoundException | LinkageError e) {
        // The list may be from an earlier build, and a class may refer to an optional library.
      }
    }
  }
}
