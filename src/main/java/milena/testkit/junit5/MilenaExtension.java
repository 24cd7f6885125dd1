package milena.testkit.junit5;

import java.util.Arrays;
import java.util.Optional;
import java.util.function.Supplier;
import milena.node.MilenaNode;
import milena.testkit.DisposableBroker;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * The extension behind {@link MilenaTest}. Use it directly if a framework needs the address early,
 * like Spring's {@code @DynamicPropertySource}:
 *
 * <pre>{@code
 * @RegisterExtension
 * static final MilenaExtension BROKER = new MilenaExtension().topic("orders", 3);
 *
 * @DynamicPropertySource
 * static void kafka(DynamicPropertyRegistry properties) {
 *   properties.add("spring.kafka.bootstrap-servers", BROKER::bootstrapServers);
 * }
 * }</pre>
 *
 * In a static field, the class shares one broker; in an instance field, each method has its own.
 * Spring keeps a context for later test classes, so those that inherit the field share its broker,
 * unless they have {@code @DirtiesContext}.
 */
public final class MilenaExtension
    implements BeforeAllCallback, BeforeEachCallback, ParameterResolver {
  private static final String SPRING =
      "org.springframework.test.context.junit.jupiter.SpringExtension";
  private static final String DIRTIES_CONTEXT =
      "org.springframework.test.annotation.DirtiesContext";

  private final Namespace namespace = Namespace.create(this);
  private final DisposableBroker.Plan plan = DisposableBroker.with();
  private volatile DisposableBroker latest;

  /** Sets a broker setting, by Kafka's name. */
  public MilenaExtension config(String name, String value) {
    plan.config(name, value);
    return this;
  }

  /** Creates the topic before the test. */
  public MilenaExtension topic(String name, int partitions) {
    plan.topic(name, partitions);
    return this;
  }

  /** The address for Kafka clients, once the broker has started. */
  public String bootstrapServers() {
    if (latest == null) {
      throw new IllegalStateException("The broker runs only during tests.");
    }
    return latest.bootstrapServers();
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    broker(context);
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    broker(context);
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == MilenaNode.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return broker(context)
        .orElseThrow(
            () ->
                new ExtensionConfigurationException(
                    "Each method has its own broker, and no method is running. Make the broker a"
                        + " parameter of the test method or of a @BeforeEach method."))
        .node();
  }

  /**
   * The broker of this class or method, started by the first call. The nearest annotation counts.
   */
  private Optional<DisposableBroker> broker(ExtensionContext context) {
    for (ExtensionContext at = context; at != null; at = at.getParent().orElse(null)) {
      MilenaTest asked =
          AnnotationSupport.findAnnotation(at.getElement(), MilenaTest.class).orElse(null);
      if (asked == null) {
        continue;
      }
      boolean isPerMethod = asked.per() == MilenaTest.Per.METHOD;
      if (isPerMethod && context.getTestMethod().isEmpty()) {
        return Optional.empty();
      }
      ExtensionContext owner = isPerMethod ? context : at;
      return Optional.of(kept(owner, owner.getUniqueId(), () -> planOf(asked).start()));
    }
    // A store sees what its parents keep, so methods and nested classes find their class's broker.
    boolean outlivesClass =
        context.getTestMethod().isEmpty() && isInheritedWithContext(context.getRequiredTestClass());
    return Optional.of(kept(outlivesClass ? context.getRoot() : context, "field", plan::start));
  }

  /** JUnit closes the broker when its owner ends. */
  private DisposableBroker kept(
      ExtensionContext owner, String key, Supplier<DisposableBroker> start) {
    ExtensionContext.Store store = owner.getStore(namespace);
    Running running =
        store.getOrComputeIfAbsent(key, none -> new Running(start.get()), Running.class);
    latest = running.broker();
    return running.broker();
  }

  /**
   * Whether other classes may get this field and Spring's context, too. Spring may be missing, so
   * names are compared.
   */
  private boolean isInheritedWithContext(Class<?> tests) {
    boolean isSpring =
        AnnotationSupport.findRepeatableAnnotations(tests, ExtendWith.class).stream()
            .flatMap(with -> Arrays.stream(with.value()))
            .anyMatch(extension -> extension.getName().equals(SPRING));
    return isSpring
        && AnnotationSupport.findAnnotatedFieldValues(
                tests.getSuperclass(), RegisterExtension.class)
            .contains(this)
        && Arrays.stream(tests.getAnnotations())
            .noneMatch(each -> each.annotationType().getName().equals(DIRTIES_CONTEXT));
  }

  private static DisposableBroker.Plan planOf(MilenaTest asked) {
    DisposableBroker.Plan plan = DisposableBroker.with();
    for (String setting : asked.config()) {
      int equals = setting.indexOf('=');
      if (equals < 1) {
        throw new ExtensionConfigurationException("'" + setting + "' is not NAME=VALUE.");
      }
      plan.config(setting.substring(0, equals), setting.substring(equals + 1));
    }
    for (String topic : asked.topics()) {
      int colon = topic.indexOf(':');
      try {
        plan.topic(
            colon < 0 ? topic : topic.substring(0, colon),
            colon < 0 ? 1 : Integer.parseInt(topic.substring(colon + 1)));
      } catch (NumberFormatException e) {
        throw new ExtensionConfigurationException("'" + topic + "' is not NAME:PARTITIONS.", e);
      }
    }
    return plan;
  }

  @SuppressWarnings("deprecation") // the successor needs JUnit 5.13
  private record Running(DisposableBroker broker)
      implements ExtensionContext.Store.CloseableResource, AutoCloseable {
    @Override
    public void close() {
      broker.close();
    }
  }
}
