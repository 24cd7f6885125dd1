package milena.kafka.authentication;

import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import milena.access.TokenPasswords;
import milena.metadata.DelegationToken;
import milena.metadata.ImageSource;
import milena.metadata.ScramKeys;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.ScramCredentialCallback;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCredentialCallback;

/**
 * Looks up SCRAM credentials. An unknown user gets {@link DecoyScramKeys}, so that authentication
 * fails at the same step as with a wrong password. Delegation tokens use the same exchange, with
 * their id as the user.
 */
final class ScramCallbacks implements AuthenticateCallbackHandler {
  private final CompletableFuture<ImageSource> images;
  private ScramMechanism mechanism;
  private Optional<TokenPasswords> tokens = Optional.empty();

  /**
   * @param images complete before the first authentication
   */
  ScramCallbacks(CompletableFuture<ImageSource> images) {
    this.images = images;
  }

  @Override
  public void configure(
      Map<String, ?> configs, String saslMechanism, List<AppConfigurationEntry> jaasEntries) {
    mechanism = ScramMechanism.forMechanismName(saslMechanism);
    tokens =
        Optional.ofNullable((Password) configs.get("delegation.token.secret.key"))
            .flatMap(TokenPasswords::of);
  }

  @Override
  public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
    String user = null;
    for (Callback callback : callbacks) {
      if (callback instanceof NameCallback name) {
        user = name.getDefaultName();
      } else if (callback instanceof DelegationTokenCredentialCallback credential) {
        respond(credential, user);
      } else if (callback instanceof ScramCredentialCallback credential) {
        ScramKeys known = images.join().current().security().scramKeys(user).get(mechanism);
        credential.scramCredential(known == null ? madeUp(user) : known.credential());
      } else {
        throw new UnsupportedCallbackException(callback);
      }
    }
  }

  private void respond(DelegationTokenCredentialCallback credential, String id) {
    DelegationToken token = images.join().current().security().tokens().get(id);
    if (tokens.isEmpty() || token == null || token.isExpired(System.currentTimeMillis())) {
      credential.tokenOwner(id);
      credential.scramCredential(madeUp(id));
      return;
    }
    credential.tokenOwner(DelegationToken.principal(token.owner()).getName());
    credential.tokenExpiryTimestamp(token.expiryMs());
    try {
      String password = Base64.getEncoder().encodeToString(tokens.get().of(id));
      credential.scramCredential(
          new ScramFormatter(mechanism).generateCredential(password, DecoyScramKeys.ITERATIONS));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  private ScramCredential madeUp(String user) {
    return DecoyScramKeys.of(images.join().current(), mechanism, user);
  }

  @Override
  public void close() {}
}
