/**
 * Makes the decisions about remote storage as a whole: which cluster may write there, which
 * snapshots of the metadata and of the committed offsets stay, and when the objects of a deleted
 * topic are removed.
 *
 * <pre>
 *   CLUSTER/metadata/owner-NUMBER-SINCE_MS
 *   CLUSTER/metadata/unused-SINCE_MS-TOPIC_ID
 *   CLUSTER/metadata/node-OWNER_NUMBER-NODE_ID
 *   CLUSTER/metadata/copy-...
 *   CLUSTER/INTERNAL_TOPIC.TOPIC_ID/PARTITION/copy-...
 * </pre>
 */
package milena.tiering.core.upkeep;
