package milena.testkit.junit5;

import java.util.Optional;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.springframework.test.context.junit.jupiter.SpringExtension;

/**
 * Queries Spring for {@link MilenaExtension}. The class is loaded only for tests that use Spring.
 */
final class SpringBrokers {
  private SpringBrokers() {}

  /** The broker of the test's context; empty if a nested class has declined to inherit it. */
  static Optional<InjectableBroker> of(ExtensionContext context) {
    return SpringCustomizer.brokerOf(SpringExtension.getApplicationContext(context));
  }

  static boolean isAutowired(ParameterContext parameter, ExtensionContext context) {
    return new SpringExtension().supportsParameter(parameter, context);
  }
}
