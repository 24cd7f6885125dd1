package milena.kafka.api.user;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.metadata.ImageSource;
import milena.metadata.ScramKeys;
import milena.metadata.SecurityImage;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData.UserName;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.CredentialInfo;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.DescribeUserScramCredentialsResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/** Handles DescribeUserScramCredentials, which lists SCRAM users without their secrets. */
record DescribeUserScramCredentialsHandler(ImageSource images)
    implements ApiHandler<DescribeUserScramCredentialsRequestData> {
  @Override
  public CompletionStage<DescribeUserScramCredentialsResponseData> handle(
      RequestContext context, DescribeUserScramCredentialsRequestData request) {
    PMap<String, PMap<ScramMechanism, ScramKeys>> users =
        images.current().security().scramUsers().minus(SecurityImage.NOBODY);
    DescribeUserScramCredentialsResponseData response =
        new DescribeUserScramCredentialsResponseData();
    List<UserName> requested = request.users() == null ? List.of() : request.users();
    if (requested.isEmpty()) {
      users.forEach((user, keys) -> response.results().add(result(user, keys)));
    }
    Map<String, Integer> counts = new LinkedHashMap<>();
    requested.forEach(user -> counts.merge(user.name(), 1, Integer::sum));
    counts.forEach(
        (user, count) ->
            response
                .results()
                .add(
                    count > 1
                        ? failed(
                            user, Errors.DUPLICATE_RESOURCE, "The user %s is named more than once.")
                        : result(user, users.getOrDefault(user, HashTreePMap.empty()))));
    return CompletableFuture.completedFuture(response);
  }

  private static DescribeUserScramCredentialsResult result(
      String user, Map<ScramMechanism, ScramKeys> keys) {
    if (keys.isEmpty()) {
      return failed(user, Errors.RESOURCE_NOT_FOUND, "There is no user %s who uses SCRAM.");
    }
    List<CredentialInfo> infos =
        keys.entrySet().stream()
            .map(
                entry ->
                    new CredentialInfo()
                        .setMechanism(entry.getKey().type())
                        .setIterations(entry.getValue().credential().iterations()))
            .toList();
    return new DescribeUserScramCredentialsResult().setUser(user).setCredentialInfos(infos);
  }

  private static DescribeUserScramCredentialsResult failed(
      String user, Errors error, String sentence) {
    return new DescribeUserScramCredentialsResult()
        .setUser(user)
        .setErrorCode(error.code())
        .setErrorMessage(sentence.formatted(user));
  }
}
