package shop;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;

/** The program under test: it writes a bill for each order. */
@SpringBootApplication
class Shop {
  private final BlockingQueue<String> bills = new LinkedBlockingQueue<>();
  private final KafkaTemplate<String, String> kafka;

  Shop(KafkaTemplate<String, String> kafka) {
    this.kafka = kafka;
  }

  @KafkaListener(topics = "orders", groupId = "billing")
  void bill(String order) {
    kafka.send("bills", "bill for " + order);
    bills.add(order);
  }

  /** The next order that was billed; null after a minute. */
  String nextBilled() throws InterruptedException {
    return bills.poll(1, TimeUnit.MINUTES);
  }
}
