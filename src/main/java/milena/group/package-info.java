/**
 * Groups: members and committed offsets.
 *
 * <p>{@link milena.group.Group} is one group. Its members follow one of four protocols, which have
 * the packages {@code classic}, {@code consumer}, {@code sharemembers} and {@code streams}; {@code
 * modern} has what the last three share. Its committed offsets are in {@code offsets}, the same for
 * all. {@link milena.group.record.GroupRecords} writes its events in Kafka's formats. All of it is
 * deterministic and single-threaded; {@code milena.broker.coordinator} has the actor.
 */
package milena.group;
