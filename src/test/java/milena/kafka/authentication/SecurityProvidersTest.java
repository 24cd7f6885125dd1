package milena.kafka.authentication;

import static org.junit.Assert.assertNotNull;
import static org.junit.Assert.assertTrue;

import java.security.Provider;
import java.security.Security;
import java.util.concurrent.CompletableFuture;
import milena.common.config.SettingsException;
import org.apache.kafka.common.security.auth.SecurityProviderCreator;
import org.junit.After;
import org.junit.Assert;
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
  public void aMissingClassIsAnError() {
    String message = Assert.assertThrows(SettingsException.class, () -> open("a.B")).getMessage();
    assertTrue(message, message.contains("security.providers"));
  }

  private static void open(String providers) {
    var settings =
        new ListenerSettings(null, null).of("SASL_PLAINTEXT", "security.providers", providers);
    new SaslMechanisms(settings, new CompletableFuture<>()).close();
  }
}
