package milena.testkit.junit5;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import milena.testkit.DisposableBroker;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.test.context.support.AbstractDirtiesContextTestExecutionListener;

/**
 * Gives the Spring context of a class with {@link MilenaTest} its broker. Customizers are part of
 * the key of Spring's cache, so classes share a context only if their annotations are equal. Spring
 * finds the two nested classes in {@code META-INF/spring.factories}.
 */
record SpringCustomizer(MilenaTest asked) implements ContextCustomizer {
  private static final String BOOT_PROPERTY = "spring.kafka.bootstrap-servers";
  private static final String BROKER_BEAN = InjectableBroker.class.getName();

  @Override
  public void customizeContext(
      ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
    Class<?> tests = configuration.getTestClass();
    // The contexts of a hierarchy share the broker of the topmost.
    InjectableBroker offered =
        Optional.ofNullable(configuration.getParentApplicationContext())
            .flatMap(SpringCustomizer::brokerOf)
            .orElseGet(() -> start(context, tests));
    context
        .getEnvironment()
        .getPropertySources()
        .addFirst(new MapPropertySource("milena", properties(offered.broker(), tests)));
  }

  private InjectableBroker start(ConfigurableApplicationContext context, Class<?> tests) {
    InjectableBroker offered =
        new AnnotatedBroker(asked, context.getEnvironment()::resolvePlaceholders)
            .start(tests, true);
    DefaultSingletonBeanRegistry beans = (DefaultSingletonBeanRegistry) context.getBeanFactory();
    // Spring destroys the first bean last, so the program's clients can finish their work.
    beans.registerDisposableBean(BROKER_BEAN, offered::close);
    beans.registerSingleton(BROKER_BEAN, offered);
    offered.beans().forEach(beans::registerSingleton);
    return offered;
  }

  private Map<String, Object> properties(DisposableBroker broker, Class<?> tests) {
    Map<String, Object> client = broker.clientProperties();
    Object address = client.remove("bootstrap.servers");
    Map<String, Object> properties = new HashMap<>();
    client.forEach((name, value) -> properties.put("spring.kafka.properties." + name, value));
    properties.put(BOOT_PROPERTY, address);
    properties.put(asked.bootstrapServersProperty(), address);
    properties.remove("");
    if (!InjectableBroker.isBesideEmbeddedKafka(tests)) {
      properties.put(SpringKafkaGlobals.BROKERS_PROPERTY, address);
    }
    return properties;
  }

  static Optional<InjectableBroker> brokerOf(ApplicationContext context) {
    return context.containsBean(BROKER_BEAN)
        ? Optional.of(context.getBean(BROKER_BEAN, InjectableBroker.class))
        : Optional.empty();
  }

  private static Optional<MilenaTest> annotationOf(Class<?> tests) {
    return Optional.ofNullable(
        TestContextAnnotationUtils.findMergedAnnotation(tests, MilenaTest.class));
  }

  /** Makes a customizer for each class with the annotation. */
  static final class Factory implements ContextCustomizerFactory {
    @Override
    public ContextCustomizer createContextCustomizer(
        Class<?> tests, List<ContextConfigurationAttributes> attributes) {
      return annotationOf(tests).map(SpringCustomizer::new).orElse(null);
    }
  }

  /** Closes the context after each method that is to have a broker of its own. */
  static final class PerMethod extends AbstractDirtiesContextTestExecutionListener {
    /** The same order as Spring's listener for {@code @DirtiesContext}. */
    private static final int ORDER = 3000;

    @Override
    public int getOrder() {
      return ORDER;
    }

    @Override
    public void afterTestMethod(TestContext test) {
      annotationOf(test.getTestClass())
          .filter(requested -> requested.per() == MilenaTest.Per.METHOD)
          .ifPresent(requested -> dirtyContext(test, HierarchyMode.EXHAUSTIVE));
    }
  }
}
