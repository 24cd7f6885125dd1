package milena.group.streams;

import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse.Status;

/** Reports a condition of the group to its members, with a human-readable detail. */
public record GroupStatus(Status code, String detail) {}
