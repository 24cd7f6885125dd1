package milena.broker.controller;

import static org.junit.Assert.assertEquals;

import java.util.List;
import java.util.stream.IntStream;
import milena.broker.controller.SecurityCommands.AclsDeleted;
import milena.metadata.ClusterImage;
import milena.metadata.MetadataEvent;
import milena.metadata.SecurityEvent.AclCreated;
import milena.metadata.decision.Proposal;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Commands about ACLs. */
public class SecurityCommandsTest extends JUnitSuite {

  private static Proposal<AclsDeleted> deleteAllOf(int rules) {
    ClusterImage image = ClusterImage.EMPTY;
    for (MetadataEvent event :
        IntStream.range(0, rules).mapToObj(SecurityCommandsTest::created).toList()) {
      image = image.apply(event);
    }
    return new SecurityCommands.DeleteAcls(List.of(AclBindingFilter.ANY), null).decide(image, null);
  }

  private static AclCreated created(int topic) {
    return new AclCreated(
        new AclBinding(
            new ResourcePattern(ResourceType.TOPIC, "t" + topic, PatternType.LITERAL),
            new AccessControlEntry("User:a", "*", AclOperation.READ, AclPermissionType.ALLOW)));
  }

  @Test
  public void oneCommandDeletesNoMoreRulesThanItsReplyCanList() {
    assertEquals(10_000, deleteAllOf(10_000).events().size());
    Proposal<AclsDeleted> tooMany = deleteAllOf(10_001);
    assertEquals(List.of(), tooMany.events());
    assertEquals(Errors.INVALID_REQUEST, tooMany.reply().outcome().toError());
  }
}
