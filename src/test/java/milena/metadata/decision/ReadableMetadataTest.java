package milena.metadata.decision;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.util.List;
import milena.common.Outcome;
import milena.metadata.BrokerEvent;
import milena.metadata.BrokerImage;
import milena.metadata.ClusterImage;
import milena.metadata.FormatVersion;
import milena.metadata.Images;
import milena.metadata.MemberEvent;
import milena.metadata.MemberNode;
import milena.metadata.MetadataEvent;
import milena.metadata.SecurityEvent;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** What an earlier release can't read waits until all nodes can. */
public class ReadableMetadataTest extends JUnitSuite {
  private static final MetadataEvent RULE =
      new SecurityEvent.AclCreated(
          new AclBinding(
              new ResourcePattern(ResourceType.TOPIC, "t", PatternType.LITERAL),
              new AccessControlEntry("User:a", "*", AclOperation.READ, AclPermissionType.ALLOW)));

  private ClusterImage image = Images.brokers(2);

  private static MemberNode run(int node, long uid) {
    return new MemberNode(node, "host", 9093, uid, true);
  }

  private void announce(MemberNode run, int version) {
    image =
        Images.after(
            image, MembershipDecisions.announce(image, run, version, NodeSessions.Claim.GRANTED));
  }

  private Outcome check() {
    return ReadableMetadata.check(image, List.of(RULE));
  }

  @Test
  public void aRuleWaitsForTheLastNodeAndTheErrorNamesIt() {
    announce(run(1, 10), FormatVersion.LATEST);
    announce(run(2, 20), 0);
    assertEquals(Errors.UNSUPPORTED_VERSION, check().toError());
    assertTrue(check().message(), check().message().endsWith("first: 2."));
    assertTrue(ReadableMetadata.check(image, List.of()).ok());
    announce(run(2, 21), FormatVersion.LATEST);
    assertTrue(check().ok());
  }

  @Test
  public void anEarlierReleaseThatReturnsCountsAgain() {
    announce(run(1, 10), FormatVersion.LATEST);
    announce(run(2, 20), FormatVersion.LATEST);
    // The controller of an earlier release commits no more than this.
    image = image.apply(new MemberEvent.NodePresent(run(2, 21)));
    assertTrue(check().message(), check().message().endsWith("first: 2."));
  }

  @Test
  public void aBrokerThatIsAwayCountsUntilItIsUnregistered() {
    announce(run(1, 10), FormatVersion.LATEST);
    assertTrue(check().message(), check().message().endsWith("first: 2."));
    BrokerDecisions brokers = new BrokerDecisions(new ElectionRules(1, false));
    BrokerImage gone = image.brokers().get(2);
    image = image.apply(new BrokerEvent.BrokerStateChanged(gone.id(), gone.epoch(), true, false));
    image = Images.after(image, brokers.unregister(image, 2));
    assertTrue(check().ok());
  }

  @Test
  public void whatIsInUseNeedsNoCheck() {
    image = image.apply(RULE);
    assertTrue(check().ok());
  }
}
