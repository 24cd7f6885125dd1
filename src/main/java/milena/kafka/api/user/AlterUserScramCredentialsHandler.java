package milena.kafka.api.user;

import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import milena.broker.controller.SecurityCommands.AlterUsers;
import milena.broker.controller.SecurityCommands.Altered;
import milena.common.Outcome;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.ControllerClient;
import milena.kafka.api.RequestContext;
import milena.kafka.authentication.DecoyScramKeys;
import milena.metadata.ImageSource;
import milena.metadata.ScramKeys;
import milena.metadata.SecurityImage;
import milena.metadata.decision.SecurityDecisions.UserChange;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData.AlterUserScramCredentialsResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/**
 * Handles AlterUserScramCredentials, which adds, changes and removes SCRAM credentials. The request
 * has salted passwords; only the keys derived from them are stored.
 */
record AlterUserScramCredentialsHandler(ImageSource images, ControllerClient controller)
    implements ApiHandler<AlterUserScramCredentialsRequestData> {

  @Override
  public CompletionStage<AlterUserScramCredentialsResponseData> handle(
      RequestContext context, AlterUserScramCredentialsRequestData request) {
    Map<String, UserChanges> users = new LinkedHashMap<>();
    for (ScramCredentialDeletion deletion : request.deletions()) {
      users.computeIfAbsent(deletion.name(), UserChanges::new).remove(deletion);
    }
    for (ScramCredentialUpsertion upsertion : request.upsertions()) {
      users.computeIfAbsent(upsertion.name(), UserChanges::new).set(upsertion);
    }
    AlterUserScramCredentialsResponseData response = new AlterUserScramCredentialsResponseData();
    List<UserChange> valid = new ArrayList<>();
    for (UserChanges user : users.values()) {
      if (user.problem.ok()) {
        valid.add(user.change());
      } else {
        response.results().add(result(user.name, user.problem));
      }
    }
    if (valid.isEmpty()) {
      return CompletableFuture.completedFuture(response);
    }
    List<UserChange> changes = new ArrayList<>(valid);
    if (images.current().security().scramKeys(SecurityImage.NOBODY).isEmpty()) {
      changes.add(new UserChange(SecurityImage.NOBODY, DecoyScramKeys.random(), Set.of()));
    }
    return controller
        .<Altered>ask(ControllerClient.TIMEOUT_MS, replyTo -> new AlterUsers(changes, replyTo))
        .thenApply(
            reply -> {
              for (int i = 0; i < valid.size(); i++) {
                response.results().add(result(valid.get(i).user(), reply.outcome(i)));
              }
              return response;
            });
  }

  private static AlterUserScramCredentialsResult result(String user, Outcome outcome) {
    return new AlterUserScramCredentialsResult()
        .setUser(user)
        .setErrorCode(outcome.errorCode())
        .setErrorMessage(outcome.message());
  }

  /** The changes of one user, and the first problem among them. */
  private static final class UserChanges {
    private final String name;
    private final Map<ScramMechanism, ScramKeys> keys = new LinkedHashMap<>();
    private final List<ScramMechanism> removed = new ArrayList<>();
    private Outcome problem = Outcome.SUCCESS;

    UserChanges(String name) {
      this.name = name;
      if (name.isEmpty()) {
        problem = Outcome.of(Errors.UNACCEPTABLE_CREDENTIAL, "A user needs a name.");
      }
    }

    UserChange change() {
      return new UserChange(name, keys, Set.copyOf(removed));
    }

    void remove(ScramCredentialDeletion deletion) {
      ScramMechanism mechanism = unusedMechanism(deletion.mechanism());
      if (mechanism != null) {
        removed.add(mechanism);
      }
    }

    void set(ScramCredentialUpsertion upsertion) {
      ScramMechanism mechanism = unusedMechanism(upsertion.mechanism());
      if (mechanism == null) {
        return;
      }
      int iterations = upsertion.iterations();
      if (iterations < mechanism.minIterations() || iterations > mechanism.maxIterations()) {
        fail(
            Errors.UNACCEPTABLE_CREDENTIAL,
            "%s needs %d to %d iterations, not %d."
                .formatted(
                    mechanism.mechanismName(),
                    mechanism.minIterations(),
                    mechanism.maxIterations(),
                    iterations));
        return;
      }
      try {
        keys.put(
            mechanism,
            ScramKeys.of(
                new ScramFormatter(mechanism)
                    .generateCredential(upsertion.salt(), upsertion.saltedPassword(), iterations)));
      } catch (GeneralSecurityException | KafkaException | IllegalArgumentException e) {
        fail(Errors.UNACCEPTABLE_CREDENTIAL, "The salted password can't be used.");
      }
    }

    /** The mechanism of this type; null after a problem. */
    private ScramMechanism unusedMechanism(byte type) {
      ScramMechanism mechanism =
          Stream.of(ScramMechanism.values())
              .filter(each -> each.type() == type)
              .findAny()
              .orElse(null);
      if (mechanism == null) {
        fail(Errors.UNSUPPORTED_SASL_MECHANISM, "There is no SCRAM mechanism " + type + ".");
      } else if (keys.containsKey(mechanism) || removed.contains(mechanism)) {
        fail(
            Errors.DUPLICATE_RESOURCE,
            "The request changes %s of the user %s twice."
                .formatted(mechanism.mechanismName(), name));
        return null;
      }
      return mechanism;
    }

    private void fail(Errors error, String sentence) {
      if (problem.ok()) {
        problem = Outcome.of(error, sentence);
      }
    }
  }
}
