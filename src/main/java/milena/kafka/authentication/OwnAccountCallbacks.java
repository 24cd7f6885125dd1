package milena.kafka.authentication;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.plain.internals.PlainServerCallbackHandler;
import org.apache.kafka.common.utils.Utils;

/**
 * Accepts the account with which this broker authenticates to the controllers, besides the users of
 * its JAAS entry. Other nodes connect to a broker, too, but in Apache Kafka they don't, so its
 * entry may list no users.
 */
public final class OwnAccountCallbacks extends PlainServerCallbackHandler {
  private String user;
  private String password;

  @Override
  public void configure(
      Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {
    super.configure(configs, mechanism, entries);
    user = JaasContext.configEntryOption(entries, "username", PlainLoginModule.class.getName());
    password = JaasContext.configEntryOption(entries, "password", PlainLoginModule.class.getName());
  }

  @Override
  protected boolean authenticate(String name, char[] given) throws IOException {
    return password != null
            && name != null
            && name.equals(user)
            && Utils.isEqualConstantTime(given, password.toCharArray())
        || super.authenticate(name, given);
  }
}
