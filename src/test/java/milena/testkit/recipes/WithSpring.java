package milena.testkit.recipes;

import static org.junit.Assert.assertEquals;

import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import milena.testkit.junit5.MilenaExtension;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/** A base class of tests with Spring Kafka. Spring gives both subclasses the same context. */
@SpringJUnitConfig(WithSpring.Program.class)
abstract class WithSpring {
  @RegisterExtension static final MilenaExtension BROKER = new MilenaExtension().topic("orders", 3);

  @DynamicPropertySource
  static void kafka(DynamicPropertyRegistry properties) {
    properties.add("spring.kafka.bootstrap-servers", BROKER::bootstrapServers);
  }

  @Autowired private KafkaTemplate<String, String> template;
  @Autowired private Program program;

  @Test
  void whatIsSentIsHeard() throws Exception {
    template.send("orders", "one tea").get(1, TimeUnit.MINUTES);
    assertEquals("one tea", program.heard.poll(1, TimeUnit.MINUTES));
  }

  static class First extends WithSpring {}

  static class Second extends WithSpring {}

  @Configuration(proxyBeanMethods = false)
  @EnableKafka
  static class Program {
    private final BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    private final Map<String, Object> config;

    Program(@Value("${spring.kafka.bootstrap-servers}") String servers) {
      config = Map.of("bootstrap.servers", servers, "auto.offset.reset", "earliest");
    }

    @KafkaListener(topics = "orders", groupId = "kitchen")
    void hear(String order) {
      heard.add(order);
    }

    @Bean
    KafkaTemplate<String, String> template() {
      return new KafkaTemplate<>(
          new DefaultKafkaProducerFactory<>(
              config, new StringSerializer(), new StringSerializer()));
    }

    @Bean
    ConcurrentKafkaListenerContainerFactory<String, String> kafkaListenerContainerFactory() {
      ConcurrentKafkaListenerContainerFactory<String, String> factory =
          new ConcurrentKafkaListenerContainerFactory<>();
      factory.setConsumerFactory(
          new DefaultKafkaConsumerFactory<>(
              config, new StringDeserializer(), new StringDeserializer()));
      return factory;
    }
  }
}
