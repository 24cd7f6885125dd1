package milena.broker.share.state;

import milena.share.state.SharePartitionKey;

/**
 * Describes a stored share partition state to other threads.
 *
 * @param snapshotOffset where its last snapshot is in the log; older records aren't needed
 */
public record ShareStateView(SharePartitionKey key, long snapshotOffset) {}
