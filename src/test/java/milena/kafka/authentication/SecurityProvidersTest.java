package milena.kafka.authentication;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNotNull;

import java.security.Provider;
import java.security.Security;
import java.util.concurrent.CompletableFuture;
import milena.node.Warnings;
import org.apache.kafka.common.security.auth.SecurityProviderCreator;
import org.junit.After;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** {@code security.providers} applies to a listener that has SASL without TLS. */
public class SecurityProvidersTest extends JUnitSuite {
  private static final String NAME = "SecurityProvidersTest";

  /** Creates a provider without algorithms. */
  public static final class Creator implements SecurityProviderCreator {
    @Override
    public Provider getProvider() {
      return new Provider(NAME, "1", "") {
        private static final long serialVersionUID = 1;
      };
    }
  }

  @After
  public void removeProvider() {
    Security.removeProvider(NAME);
  }

  @Test
  public void registersTheProviders() {
    open(Creator.class.getName());
    assertNotNull(Security.getProvider(NAME));
  }

  @Test
  public void aMissingClassIsLoggedAndSkipped() {
    try (Warnings warnings = new Warnings("milena")) {
      open("a.B," + Creator.class.getName());
      assertEquals(1, warnings.containing("security.providers: a.B").size());
    }
    assertNotNull(Security.getProvider(NAME));
  }

  private static void open(String providers) {
    var settings =
        new ListenerSettings(null, null).of("SASL_PLAINTEXT", "security.providers", providers);
    new SaslMechanisms(settings, new CompletableFuture<>()).close();
  }
}
