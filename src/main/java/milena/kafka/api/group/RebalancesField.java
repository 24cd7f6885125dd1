package milena.kafka.api.group;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletionStage;
import milena.client.BrokerClient;
import milena.common.TaggedField;
import milena.group.history.PastRebalance;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;

/**
 * Carries the last rebalances of a group of any type in a tagged field of DescribeGroups, so
 * reading them needs DESCRIBE on the group.
 */
public final class RebalancesField {
  private static final short VERSION = 5;
  private static final ObjectMapper JSON =
      new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

  private RebalancesField() {}

  /** Returns the newest first; none if the coordinator doesn't respond or know the field. */
  public static CompletionStage<List<PastRebalance>> ask(
      BrokerClient brokers, int coordinator, String group) {
    var request = new DescribeGroupsRequestData().setGroups(List.of(group));
    return brokers
        .call(coordinator, TaggedField.REBALANCES.put(request), VERSION)
        .thenApply(response -> read(((DescribeGroupsResponseData) response).groups().get(0)))
        .exceptionally(failure -> List.of());
  }

  private static List<PastRebalance> read(DescribedGroup group) {
    byte[] json = TaggedField.REBALANCES.get(group);
    try {
      return json == null ? List.of() : List.of(JSON.readValue(json, PastRebalance[].class));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** One group at a time, so that a small request can't cause a huge response. */
  static boolean isRequested(DescribeGroupsRequestData request) {
    return request.groups().size() == 1 && TaggedField.REBALANCES.isIn(request);
  }

  static DescribedGroup put(DescribedGroup group, List<PastRebalance> rebalances) {
    try {
      return TaggedField.REBALANCES.put(group, JSON.writeValueAsBytes(rebalances));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
