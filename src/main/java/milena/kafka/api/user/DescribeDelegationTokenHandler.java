package milena.kafka.api.user;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.access.TokenPasswords;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.RequestContext;
import milena.metadata.DelegationToken;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData;
import org.apache.kafka.common.message.DescribeDelegationTokenResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeDelegationTokenResponse;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.token.delegation.TokenInformation;

/** Handles DescribeDelegationToken, which lists tokens with their passwords. */
record DescribeDelegationTokenHandler(DelegationTokens tokens)
    implements ApiHandler<DescribeDelegationTokenRequestData> {
  @Override
  public CompletionStage<DescribeDelegationTokenResponseData> handle(
      RequestContext context, DescribeDelegationTokenRequestData request) {
    TokenPasswords passwords = tokens.require(context);
    Collection<KafkaPrincipal> owners =
        request.owners() == null
            ? null
            : request.owners().stream()
                .map(owner -> new KafkaPrincipal(owner.principalType(), owner.principalName()))
                .toList();
    long nowMs = System.currentTimeMillis();
    return CompletableFuture.supplyAsync(
        () ->
            new DescribeDelegationTokenResponse(
                    context.apiVersion(),
                    0,
                    Errors.NONE,
                    tokens.all().values().stream()
                        .filter(token -> !token.isExpired(nowMs))
                        .map(DescribeDelegationTokenHandler::information)
                        .filter(
                            token ->
                                owners == null || owners.stream().anyMatch(token::ownerOrRenewer))
                        .map(token -> withPassword(token, passwords))
                        .toList())
                .data(),
        tokens.blocking());
  }

  private static TokenInformation information(DelegationToken token) {
    List<KafkaPrincipal> renewers =
        token.renewers().stream().map(DelegationToken::principal).toList();
    return new TokenInformation(
        token.id(),
        DelegationToken.principal(token.owner()),
        DelegationToken.principal(token.requester()),
        renewers,
        token.issuedMs(),
        token.maxMs(),
        token.expiryMs());
  }

  private static org.apache.kafka.common.security.token.delegation.DelegationToken withPassword(
      TokenInformation token, TokenPasswords passwords) {
    return new org.apache.kafka.common.security.token.delegation.DelegationToken(
        token, passwords.of(token.tokenId()));
  }
}
