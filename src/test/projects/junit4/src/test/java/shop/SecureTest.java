package shop;

import static org.junit.Assert.assertEquals;

import java.util.Set;
import milena.testkit.junit4.MilenaRule;
import org.apache.kafka.clients.admin.AdminClient;
import org.junit.Rule;
import org.junit.Test;

public class SecureTest {
  @Rule public final MilenaRule broker = new MilenaRule().tls().sasl("ann", "secret").topic("orders", 1);

  @Test
  public void theClientPropertiesAreComplete() throws Exception {
    try (AdminClient admin = AdminClient.create(broker.clientProperties())) {
      assertEquals(Set.of("orders"), admin.listTopics().names().get());
    }
  }
}
