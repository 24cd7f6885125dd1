package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import milena.testkit.junit5.MilenaExtension;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

/** A base class with the extension in a field. Spring gives its subclasses one context. */
@SpringBootTest
abstract class WithField {
  @RegisterExtension static final MilenaExtension BROKER = new MilenaExtension().topic("orders", 3);

  @DynamicPropertySource
  static void kafka(DynamicPropertyRegistry properties) {
    properties.add("spring.kafka.bootstrap-servers", BROKER::bootstrapServers);
  }

  @Autowired KafkaTemplate<String, String> kafka;
  @Autowired Shop shop;

  @Test
  void anOrderIsBilled() throws Exception {
    kafka.send("orders", "tea");
    assertEquals("tea", shop.nextBilled());
  }
}
