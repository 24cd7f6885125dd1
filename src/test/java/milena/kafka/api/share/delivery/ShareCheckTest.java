package milena.kafka.api.share.delivery;

import static org.junit.Assert.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Stream;
import milena.access.AclDecisions;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.ImageBox;
import milena.kafka.api.ImageWaits;
import milena.kafka.api.RequestContext;
import milena.kafka.api.RequestContexts;
import milena.kafka.authorization.AclAuthorizer;
import milena.metadata.SecurityEvent;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

public class ShareCheckTest extends JUnitSuite {
  private final ImageBox images = new ImageBox();
  private final AclAuthorizer authorizer =
      new AclAuthorizer(new AclDecisions(Set.of(), false), images, new ImageWaits(images), null);

  /** The handler asks for the topics, since a request in a session names only what changes. */
  @Test
  public void shareConsumersNeedTheirGroupAndEachTopic() {
    List<String> read = new ArrayList<>();
    ShareApi<ShareFetchRequestData> handler =
        new ShareApi<>() {
          @Override
          public String groupId(ShareFetchRequestData request) {
            return request.groupId();
          }

          @Override
          public CompletionStage<ApiMessage> handle(
              RequestContext context, ShareFetchRequestData request, Predicate<String> mayRead) {
            Stream.of("mine", "theirs").filter(mayRead).forEach(read::add);
            return CompletableFuture.completedFuture(new ShareFetchResponseData());
          }
        };
    ApiHandler<ShareFetchRequestData> checked = new ShareCheck<>(authorizer, handler);
    RequestContext context = RequestContexts.of(ApiKeys.SHARE_FETCH, 2);
    images.apply(new SecurityEvent.AclCreated(mayRead(ResourceType.TOPIC, "mine")));
    images.apply(new SecurityEvent.AclCreated(mayRead(ResourceType.GROUP, "mine")));
    checked.handle(context, new ShareFetchRequestData().setGroupId("mine"));
    assertEquals(List.of("mine"), read);
    Assert.assertThrows(
        GroupAuthorizationException.class,
        () -> checked.handle(context, new ShareFetchRequestData().setGroupId("theirs")));
  }

  private static AclBinding mayRead(ResourceType type, String name) {
    return new AclBinding(
        new ResourcePattern(type, name, PatternType.LITERAL),
        new AccessControlEntry("User:ANONYMOUS", "*", AclOperation.READ, AclPermissionType.ALLOW));
  }
}
