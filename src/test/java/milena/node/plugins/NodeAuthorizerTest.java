package milena.node.plugins;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import milena.common.StartFailure;
import milena.testing.CombinedNode;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** The authorizer that a broker's settings name. */
public class NodeAuthorizerTest extends JUnitSuite {
  private static final String OF_KAFKA =
      "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer";

  private static void assertRejected(String reason, String... settings) {
    StartFailure rejection =
        Assert.assertThrows(
            StartFailure.class, () -> new NodeAuthorizer(CombinedNode.config(settings)));
    assertTrue(rejection.getMessage(), rejection.getMessage().contains(reason));
  }

  @Test
  public void whatCantWorkKeepsTheNodeFromStarting() {
    assertRejected("super.users names nobody", OF_KAFKA);
    assertRejected("Write User:admin.", OF_KAFKA, "super.users=admin");
    assertRejected("there is no Authorizer named a.B", "authorizer.class.name=a.B");
  }

  @Test
  public void kafkasNamesStandForMilenasOwn() {
    new NodeAuthorizer(CombinedNode.config()).close();
    new NodeAuthorizer(CombinedNode.config(OF_KAFKA, "super.users=User:a; User:CN=b,O=c")).close();
    new NodeAuthorizer(CombinedNode.config(OF_KAFKA, "allow.everyone.if.no.acl.found=true"))
        .close();
    new NodeAuthorizer(
            CombinedNode.config(
                "authorizer.class.name=kafka.security.authorizer.AclAuthorizer",
                "super.users=User:a"))
        .close();
  }

  @Test
  public void aPluginGetsTheSettingsAndIsClosed() {
    new NodeAuthorizer(
            CombinedNode.config(
                "authorizer.class.name=" + Plugin.class.getName(), "plugin.setting=x"))
        .close();
    assertEquals("x, closed", Plugin.life);
  }

  @Test
  public void aPluginThatLacksALibrarySaysWhichClass() {
    assertRejected(
        "does not start: the class com.example.Library is missing",
        "authorizer.class.name=" + Plugin.class.getName(),
        "plugin.lacks=com.example.Library");
  }

  /** Not asked here. */
  public static final class Plugin implements Authorizer {
    private static String life = "";

    @Override
    public void configure(Map<String, ?> configs) {
      if (configs.get("plugin.lacks") instanceof String name) {
        throw (Error) new NoClassDefFoundError(name).initCause(new ClassNotFoundException(name));
      }
      life = configs.get("plugin.setting").toString();
    }

    @Override
    public void close() {
      life += ", closed";
    }

    @Override
    public Map<Endpoint, ? extends CompletionStage<Void>> start(AuthorizerServerInfo info) {
      throw new UnsupportedOperationException();
    }

    @Override
    public List<AuthorizationResult> authorize(
        AuthorizableRequestContext context, List<Action> actions) {
      throw new UnsupportedOperationException();
    }

    @Override
    public List<? extends CompletionStage<AclCreateResult>> createAcls(
        AuthorizableRequestContext context, List<AclBinding> rules) {
      throw new UnsupportedOperationException();
    }

    @Override
    public List<? extends CompletionStage<AclDeleteResult>> deleteAcls(
        AuthorizableRequestContext context, List<AclBindingFilter> filters) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Iterable<AclBinding> acls(AclBindingFilter filter) {
      throw new UnsupportedOperationException();
    }
  }
}
