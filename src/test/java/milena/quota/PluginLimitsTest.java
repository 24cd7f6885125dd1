package milena.quota;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import milena.common.config.ThrottleConfig.Windows;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.quota.ClientQuotaCallback;
import org.apache.kafka.server.quota.ClientQuotaEntity;
import org.apache.kafka.server.quota.ClientQuotaType;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** A plugin that chooses quotas ({@code client.quota.callback.class}). */
public class PluginLimitsTest extends JUnitSuite {
  private final List<String> told = new ArrayList<>();
  private final ClientQuotas quotas = new ClientQuotas(new Windows(11, 1));

  @Test
  public void thePluginChoosesTheLimitAndWhoSharesIt() {
    quotas.letChoose(new ByTeam());
    RequestQuota first = quotas.of(user("red-1"), null);
    assertEquals(1000, first.fetchBytesMax(0));
    first.takeFetched(600, 0);
    assertEquals(400, quotas.of(user("red-2"), null).fetchBytesMax(0));
    assertEquals(1000, quotas.of(user("blue-1"), null).fetchBytesMax(0));
  }

  @Test
  public void theLargestNumberIsNoLimit() {
    ByTeam plugin = new ByTeam();
    plugin.bytesPerSecond = Double.MAX_VALUE;
    quotas.letChoose(plugin);
    RequestQuota quota = quotas.of(user("red-1"), null);
    assertTrue(quota.takeFetched(1 << 20, 0));
    assertEquals(0, quota.pauseMs());
  }

  @Test
  public void thePluginIsToldWhatChanges() {
    quotas.letChoose(new ByTeam());
    quotas.change(
        Quotas.of(
            "user=ann client-id=* producer_byte_rate=7",
            "client-id=shop request_percentage=5",
            "ip=* connection_creation_rate=1"));
    assertEquals(
        List.of("PRODUCE USER ann DEFAULT_CLIENT_ID <default> 7.0", "REQUEST CLIENT_ID shop 5.0"),
        told.stream().sorted().toList());
    told.clear();
    quotas.change(Quotas.of("client-id=shop request_percentage=5 consumer_byte_rate=3"));
    assertEquals(
        List.of("FETCH CLIENT_ID shop 3.0", "PRODUCE USER ann DEFAULT_CLIENT_ID <default> removed"),
        told.stream().sorted().toList());
  }

  private static KafkaPrincipal user(String name) {
    return new KafkaPrincipal(KafkaPrincipal.USER_TYPE, name);
  }

  /** Limits what the users of a team fetch together: 100 bytes a second. */
  private final class ByTeam implements ClientQuotaCallback {
    double bytesPerSecond = 100;

    @Override
    public Map<String, String> quotaMetricTags(
        ClientQuotaType type, KafkaPrincipal principal, String clientId) {
      return Map.of("team", principal.getName().split("-")[0]);
    }

    @Override
    public Double quotaLimit(ClientQuotaType type, Map<String, String> tags) {
      return type == ClientQuotaType.FETCH ? bytesPerSecond : null;
    }

    @Override
    public void updateQuota(ClientQuotaType type, ClientQuotaEntity entity, double value) {
      told.add(type + " " + describe(entity) + " " + value);
    }

    @Override
    public void removeQuota(ClientQuotaType type, ClientQuotaEntity entity) {
      told.add(type + " " + describe(entity) + " removed");
    }

    private static String describe(ClientQuotaEntity entity) {
      return String.join(
          " ",
          entity.configEntities().stream()
              .map(part -> part.entityType() + " " + part.name())
              .toList());
    }

    @Override
    public boolean quotaResetRequired(ClientQuotaType type) {
      return false;
    }

    @Override
    public void configure(Map<String, ?> configs) {}

    @Override
    public void close() {}
  }
}
