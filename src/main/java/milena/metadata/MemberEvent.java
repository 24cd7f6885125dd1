package milena.metadata;

/** Records a change to the members of the Akka cluster. */
public sealed interface MemberEvent extends MetadataEvent {

  /** A node's process has started or joined the cluster. This replaces an earlier process. */
  record NodePresent(MemberNode node) implements MemberEvent {
    @Override
    public ClusterImage applyTo(ClusterImage image) {
      return image.withMembership(image.membership().with(node));
    }
  }

  /** A node's process has ended. */
  record NodeGone(int nodeId, long uid) implements MemberEvent {
    @Override
    public ClusterImage applyTo(ClusterImage image) {
      return image.withMembership(image.membership().without(nodeId, uid));
    }
  }

  /** The process that forms the actor cluster. */
  record SeedNamed(long uid) implements MemberEvent {
    @Override
    public ClusterImage applyTo(ClusterImage image) {
      return image.withMembership(image.membership().withSeed(uid));
    }
  }
}
