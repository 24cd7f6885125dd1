package milena.broker.membership;

import static org.junit.Assert.assertEquals;

import akka.actor.AddressFromURIString;
import java.util.List;
import milena.common.config.QuorumConfig.Address;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class ActorAddressesTest extends JUnitSuite {
  @Test
  public void everyHostThatKafkaAcceptsSurvivesTheWayThroughAnActorPath() {
    for (String host :
        List.of(
            "kafka_1",
            "_a.b_",
            "kafka.1st",
            "3f2a9c",
            "-a-",
            "a..b",
            "127.1",
            "::1",
            "fe80::1%br-0",
            "Host.")) {
      Address name = new Address(host, 9093);
      String path = ActorAddresses.of(name).toString();
      assertEquals(name, ActorAddresses.nameOf(AddressFromURIString.parse(path)));
    }
  }

  @Test
  public void hostsThatEarlierReleasesCanUseStayAsTheyAre() {
    for (String host : List.of("localhost", "10.0.0.1", "Kafka-1.example.com.", "3f2a9c")) {
      assertEquals(host, ActorAddresses.encode(host));
    }
  }
}
