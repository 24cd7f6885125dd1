package milena.common;

import java.lang.annotation.ElementType;
import java.lang.annotation.Target;

/**
 * Marks code that uses an API that Kafka's oldest supported libraries lack. An application that
 * embeds Milena may have chosen those, so callers must make sure that the code doesn't run then.
 * Usually only a request of a newer version or API leads to it.
 *
 * <p>The mark covers lambdas and nested classes. {@code OldestLibraryTest} finds where it is
 * missing.
 */
@Target({ElementType.TYPE, ElementType.METHOD, ElementType.CONSTRUCTOR})
public @interface SinceKafka {
  /** The first version that has all that the code names, such as "4.4". */
  String value();
}
