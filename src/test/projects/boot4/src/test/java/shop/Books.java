package shop;

import java.util.concurrent.TimeUnit;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.kafka.core.KafkaTemplate;

/** A bean that needs the broker while its context closes. */
class Books implements DisposableBean {
  private final KafkaTemplate<String, String> kafka;
  private volatile boolean areClosed;

  Books(KafkaTemplate<String, String> kafka) {
    this.kafka = kafka;
  }

  boolean areClosed() {
    return areClosed;
  }

  @Override
  public void destroy() throws Exception {
    kafka.send("bills", "the end").get(1, TimeUnit.MINUTES);
    areClosed = true;
  }
}
