/**
 * This package contains the group coordinator's decisions about members and committed offsets.
 *
 * <p>{@link milena.group.Group} is one group. Its members follow one of four protocols, which have
 * the packages {@code classic}, {@code consumer}, {@code sharemembers} and {@code streams}; {@code
 * modern} has what the last three share. Its committed offsets are in {@code offsets}, the same for
 * all. {@link milena.group.record.GroupRecords} writes its events in Kafka's formats. All of it is
 * deterministic and single-threaded; {@code milena.broker.coordinator} has the actor.
 *
 * <p>Slow work never runs in a group. A heartbeat's result asks the API handler to do it:
 *
 * <ul>
 *   <li>For a {@code ConsumerGroup}, the handler matches subscribed patterns ({@code
 *       PatternMatching}).
 *   <li>For a {@code ShareGroup}, the handler initializes missing share states ({@code
 *       GroupStates}). A joining member waits up to 2 seconds, so that its first response has
 *       partitions.
 *   <li>For a {@code StreamsGroup}, the handler creates internal topics ({@code
 *       InternalTopicCreation}).
 * </ul>
 *
 * <p>The exception is an assignor plugin, for which the group waits. On a node with such a plugin,
 * groups don't run on event loops, and no group queues behind another.
 */
package milena.group;
