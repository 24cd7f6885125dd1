package milena.kafka.api.data;

import static org.junit.Assert.assertEquals;

import milena.broker.reading.ReadResult.Loading;
import milena.common.TopicIdPartition;
import milena.common.config.ThrottleConfig.Windows;
import milena.kafka.api.data.ConsumerMeters.Reader;
import milena.quota.ClientQuotas;
import milena.quota.Quotas;
import milena.quota.RequestQuota;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** What the leader knows of a consumer about whom somebody asks. */
public class ConsumerMetersTest extends JUnitSuite {
  private static final long NOW = 1_000_000;

  private final ConsumerMeter meter = new ConsumerMeter(NOW);

  private ConsumerStats after(long ms, long logBytes) {
    return meter.pace(1, logBytes, 5, meter.inHandPercent(100, 200), NOW + ms);
  }

  @Test
  public void comparesWhatIsReadWithWhatComesIn() {
    after(0, 1_000_000);
    for (int second = 1; second <= 10; second++) {
      meter.responded(2_000, 110 + second, RequestQuota.NONE, NOW + second * 1000L);
    }
    assertEquals(
        new ConsumerStats(1, 5, 10_000, 2_000, 5_000, 1_000, 0, 0, 20, 0),
        after(10_000, 1_050_000));
  }

  @Test
  public void tellsWhichShareOfTimeAQuotaOrADiskTakes() {
    ClientQuotas quotas = new ClientQuotas(new Windows(11, 1));
    quotas.change(Quotas.of("user=ANONYMOUS consumer_byte_rate=10"));
    RequestQuota quota = quotas.of(KafkaPrincipal.ANONYMOUS, "shop");
    quota.pause(600);
    for (int second = 0; second < 10; second++) {
      meter.responded(100, 101, quota, NOW + second * 1000L);
      meter.waits(Loading.FROM_DISK, NOW + second * 1000L + 700);
      meter.waits(Loading.FROM_DISK, NOW + second * 1000L + 800);
    }
    ConsumerStats pace = after(10_000, 0);
    assertEquals(60, pace.pausedPercent());
    assertEquals(30, pace.diskPercent());
  }

  @Test
  public void aWaitCountsWhileItLasts() {
    meter.waits(Loading.FROM_DISK, NOW + 5_000);
    assertEquals(50, after(10_000, 0).diskPercent());
  }

  @Test
  public void measuresABoundedNumberAndForgetsThemWhenNobodyAsks() {
    ConsumerMeters meters = new ConsumerMeters();
    TopicIdPartition partition = new TopicIdPartition(Uuid.randomUuid(), 0);
    for (int i = 0; i <= ConsumerMeters.MAX; i++) {
      boolean isMeasured = meters.ask(new Reader(partition, "c" + i, "host"), NOW) != null;
      assertEquals(i < ConsumerMeters.MAX, isMeasured);
    }
    long later = NOW + ConsumerMeters.UNREQUESTED_MS + 1;
    Reader endless = new Reader(partition, "x".repeat(ConsumerMeters.NAMES_MAX), "host");
    assertEquals(null, meters.ask(endless, later));
    assertEquals(true, meters.ask(new Reader(partition, "new", "host"), later) != null);
  }
}
