package milena.balancer.api;

import milena.common.TaggedField;
import milena.kafka.api.TaggedJson;

/**
 * Asks any broker for a {@code BalancerStatus}. It needs DESCRIBE on the cluster.
 *
 * @param isForwarded whether the receiver must respond itself
 */
public record BalancerQuery(boolean isDryRun, boolean isForwarded) {
  public static final TaggedJson FIELDS =
      new TaggedJson(
          TaggedField.BALANCER_QUERY,
          TaggedField.BALANCER_CHANGE,
          "The balancer needs Milena 0.5 or later on every broker. Otherwise, move replicas with 'milena reassign start'.");
}
