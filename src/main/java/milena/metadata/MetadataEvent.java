package milena.metadata;

/**
 * Records a change that the controller has committed. Every node applies the same events in the
 * same order and gets the same {@link ClusterImage}.
 */
public sealed interface MetadataEvent
    permits ClusterEvent, BrokerEvent, TopicEvent, MemberEvent, SecurityEvent {

  /**
   * The image after this event; {@link ClusterImage#apply} sets its number.
   *
   * @throws IllegalStateException when the event doesn't fit the image
   */
  ClusterImage applyTo(ClusterImage image);
}
