package milena.kafka.api.permission;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import milena.kafka.api.RequestContext;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenResponseData;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData;
import org.apache.kafka.common.message.DescribeDelegationTokenResponseData;
import org.apache.kafka.common.message.DescribeDelegationTokenResponseData.DescribedDelegationToken;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** Authorizes the delegation token APIs. Every principal may manage its own tokens. */
public final class TokenPermissions {
  private TokenPermissions() {}

  public static PermissionCheck<CreateDelegationTokenRequestData, CreateDelegationTokenResponseData>
      create() {
    return (access, request, handler) -> {
      KafkaPrincipal owner = owner(access.context(), request);
      if (!owner.equals(access.context().principal())) {
        access.require(AclOperation.CREATE_TOKENS, ResourceType.USER, owner.toString());
      }
      return handler.apply(request);
    };
  }

  /** The user for whom a token is asked. */
  public static KafkaPrincipal owner(
      RequestContext context, CreateDelegationTokenRequestData request) {
    String name = request.ownerPrincipalName();
    return name == null || name.isEmpty()
        ? context.principal()
        : new KafkaPrincipal(request.ownerPrincipalType(), name);
  }

  /** Leaves out the tokens that the sender may not see. */
  public static PermissionCheck<
          DescribeDelegationTokenRequestData, DescribeDelegationTokenResponseData>
      describe() {
    return PermissionCheck.hiding(
        (access, response) -> response.setTokens(visible(access, response.tokens())));
  }

  private static List<DescribedDelegationToken> visible(
      Access access, List<DescribedDelegationToken> tokens) {
    Set<String> ids =
        access.visible(
            AclOperation.DESCRIBE,
            ResourceType.DELEGATION_TOKEN,
            tokens.stream().map(DescribedDelegationToken::tokenId).toList());
    Set<String> owners =
        access.visible(
            AclOperation.DESCRIBE_TOKENS,
            ResourceType.USER,
            tokens.stream().map(TokenPermissions::owner).toList());
    KafkaPrincipal sender = access.context().principal();
    List<DescribedDelegationToken> visible = new ArrayList<>(tokens);
    visible.removeIf(
        token ->
            !ids.contains(token.tokenId())
                && !owners.contains(owner(token))
                && !isOwn(token, sender));
    return visible;
  }

  private static String owner(DescribedDelegationToken token) {
    return token.principalType() + ":" + token.principalName();
  }

  private static boolean isOwn(DescribedDelegationToken token, KafkaPrincipal sender) {
    String name = sender.toString();
    return name.equals(owner(token))
        || name.equals(
            token.tokenRequesterPrincipalType() + ":" + token.tokenRequesterPrincipalName())
        || token.renewers().stream()
            .anyMatch(each -> name.equals(each.principalType() + ":" + each.principalName()));
  }
}
