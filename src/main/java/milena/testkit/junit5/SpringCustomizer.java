package milena.testkit.junit5;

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
  private static final String PROPERTY = "spring.kafka.bootstrap-servers";
  private static final String BROKER_BEAN = DisposableBroker.class.getName();

  @Override
  public void customizeContext(
      ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
    // The contexts of a hierarchy share the broker of the topmost.
    DisposableBroker broker =
        Optional.ofNullable(configuration.getParentApplicationContext())
            .flatMap(SpringCustomizer::brokerOf)
            .orElseGet(() -> start((DefaultSingletonBeanRegistry) context.getBeanFactory()));
    context
        .getEnvironment()
        .getPropertySources()
        .addFirst(new MapPropertySource("milena", Map.of(PROPERTY, broker.bootstrapServers())));
  }

  private DisposableBroker start(DefaultSingletonBeanRegistry beans) {
    DisposableBroker broker = AskedBroker.start(asked);
    // Spring destroys the first bean last, so the program's clients can finish their work.
    beans.registerDisposableBean(BROKER_BEAN, broker::close);
    AskedBroker.PARTS.forEach(
        (type, part) -> beans.registerSingleton(type.getName(), part.apply(broker)));
    return broker;
  }

  static Optional<DisposableBroker> brokerOf(ApplicationContext context) {
    return context.containsBean(BROKER_BEAN)
        ? Optional.of(context.getBean(BROKER_BEAN, DisposableBroker.class))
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
    /** That of Spring's listener for {@code @DirtiesContext}. */
    private static final int ORDER = 3000;

    @Override
    public int getOrder() {
      return ORDER;
    }

    @Override
    public void afterTestMethod(TestContext test) {
      annotationOf(test.getTestClass())
          .filter(asked -> asked.per() == MilenaTest.Per.METHOD)
          .ifPresent(asked -> dirtyContext(test, HierarchyMode.EXHAUSTIVE));
    }
  }
}
