/**
 * This package manages membership in the Akka cluster, following the controller's decisions. {@link
 * milena.broker.membership.ClusterMember} announces this incarnation of the node and joins the
 * cluster. {@link milena.broker.membership.CommittedDowning} downs members whose removal is
 * committed, {@link milena.broker.membership.OverdueJoins} admits a node that would wait for a
 * silent one, and {@link milena.broker.membership.FastGossip} distributes the changes. Akka's
 * failure detector decides nothing. {@link milena.broker.membership.JoinMailbox} keeps applications
 * out.
 *
 * <p>A <i>run</i> is one incarnation of a node, identified by the uid of its actor system. The
 * controller commits which run is the seed, and the others join it. When a run is removed, its node
 * starts a new one in the same process.
 */
package milena.broker.membership;
