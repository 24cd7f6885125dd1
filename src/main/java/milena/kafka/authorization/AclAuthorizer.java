package milena.kafka.authorization;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import milena.access.AclDecisions;
import milena.access.AclRules;
import milena.access.Verdict;
import milena.broker.controller.SecurityCommands.AclsDeleted;
import milena.broker.controller.SecurityCommands.Altered;
import milena.broker.controller.SecurityCommands.CreateAcls;
import milena.broker.controller.SecurityCommands.DeleteAcls;
import milena.common.Outcome;
import milena.kafka.api.ControllerClient;
import milena.kafka.api.ImageWaits;
import milena.metadata.AclImage;
import milena.metadata.ClusterImage;
import milena.metadata.ImageSource;
import milena.metadata.decision.SecurityDecisions;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.AclDeleteResult.AclBindingDeleteResult;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authorizes by the ACLs in the cluster's metadata, as Kafka's StandardAuthorizer does.
 * Thread-safe.
 */
public final class AclAuthorizer implements Authorizer {
  private static final Logger AUDIT = LoggerFactory.getLogger("kafka.authorizer.logger");

  /** How long a change waits until this node applies it. */
  private static final int APPLY_TIMEOUT_MS = 1_000;

  private final AclDecisions decisions;
  private final ImageSource images;
  private final ImageWaits waits;
  private final ControllerClient controller;
  private volatile Verdicts verdicts = new Verdicts(AclImage.EMPTY);

  public AclAuthorizer(
      AclDecisions decisions, ImageSource images, ImageWaits waits, ControllerClient controller) {
    this.decisions = decisions;
    this.images = images;
    this.waits = waits;
    this.controller = controller;
  }

  /** The index for decisions about these ACLs. */
  public static AclRules rulesOf(AclImage acls) {
    return new AclRules(
        acls.byPattern(), acls.byPrincipal(), acls.prefixLengths().keySet(), acls.ranges());
  }

  /** Caches the decisions for one version of the ACLs. */
  private record Verdicts(AclImage image, AclRules rules, Map<Request, Verdict> known) {
    private static final int MAX_KNOWN = 10_000;

    /** Decisions about longer names are not cached. */
    private static final int KNOWN_CHARS_MAX = 500;

    Verdicts(AclImage image) {
      this(image, rulesOf(image), new ConcurrentHashMap<>());
    }

    Verdict of(Request requested, Function<Request, Verdict> decide) {
      Verdict verdict = known.get(requested);
      if (verdict == null) {
        verdict = decide.apply(requested);
        if (known.size() >= MAX_KNOWN) {
          known.clear();
        }
        if (requested.user().length() + requested.name().length() <= KNOWN_CHARS_MAX) {
          known.put(requested, verdict);
        }
      }
      return verdict;
    }
  }

  /** Names its user by texts, since a plugin's principal may hold a whole token. */
  private record Request(
      String userType,
      String user,
      String host,
      AclOperation operation,
      ResourceType type,
      String name) {}

  @Override
  public List<AuthorizationResult> authorize(
      AuthorizableRequestContext context, List<Action> actions) {
    Verdicts current = verdicts();
    String host = context.clientAddress().getHostAddress();
    List<AuthorizationResult> results = new ArrayList<>(actions.size());
    for (Action action : actions) {
      Request request =
          new Request(
              context.principal().getPrincipalType(),
              context.principal().getName(),
              host,
              action.operation(),
              action.resourcePattern().resourceType(),
              action.resourcePattern().name());
      Verdict verdict = current.of(request, requested -> decide(current.rules(), requested));
      audit(context, action, verdict);
      results.add(verdict.isAllowed() ? AuthorizationResult.ALLOWED : AuthorizationResult.DENIED);
    }
    return results;
  }

  /** The verdicts under the current ACLs. */
  private Verdicts verdicts() {
    Verdicts current = verdicts;
    AclImage image = images.current().security().acls();
    if (current.image() != image) {
      current = new Verdicts(image);
      verdicts = current;
    }
    return current;
  }

  private Verdict decide(AclRules rules, Request requested) {
    KafkaPrincipal user = new KafkaPrincipal(requested.userType(), requested.user());
    return decisions.decide(
        rules, user, requested.host(), requested.operation(), requested.type(), requested.name());
  }

  @Override
  public AuthorizationResult authorizeByResourceType(
      AuthorizableRequestContext context, AclOperation operation, ResourceType type) {
    if (operation == AclOperation.ANY
        || operation.isUnknown()
        || type == ResourceType.ANY
        || type.isUnknown()) {
      throw new IllegalArgumentException(
          "Ask for one operation on one type of resource, not for " + operation + " on " + type);
    }
    return decisions.allowsAny(
            verdicts().rules(),
            context.principal(),
            context.clientAddress().getHostAddress(),
            operation,
            type)
        ? AuthorizationResult.ALLOWED
        : AuthorizationResult.DENIED;
  }

  /** Logs what people parse: the form of the line is Kafka's. */
  private static void audit(AuthorizableRequestContext context, Action action, Verdict verdict) {
    if (verdict.isAllowed() ? action.logIfAllowed() : action.logIfDenied()) {
      if (!verdict.isAllowed()) {
        AUDIT.info("{}", line(context, action, verdict));
      } else if (AUDIT.isDebugEnabled()) {
        AUDIT.debug("{}", line(context, action, verdict));
      }
    } else if (AUDIT.isTraceEnabled()) {
      AUDIT.trace("{}", line(context, action, verdict));
    }
  }

  private static String line(AuthorizableRequestContext context, Action action, Verdict verdict) {
    return "Principal = %s is %s operation = %s from host = %s on resource = %s:%s:%s"
            .formatted(
                context.principal(),
                verdict.isAllowed() ? "Allowed" : "Denied",
                action.operation(),
                context.clientAddress().getHostAddress(),
                nameOf(action.resourcePattern().resourceType()),
                action.resourcePattern().patternType(),
                action.resourcePattern().name())
        + " for request = %s with resourceRefCount = %s based on rule %s"
            .formatted(
                ApiKeys.forId(context.requestType()).name,
                action.resourceReferenceCount(),
                verdict.rule());
  }

  private static String nameOf(ResourceType type) {
    return switch (type) {
      case TRANSACTIONAL_ID -> "TransactionalId";
      case DELEGATION_TOKEN -> "DelegationToken";
      default -> type.name().charAt(0) + type.name().substring(1).toLowerCase(Locale.ROOT);
    };
  }

  @Override
  public Iterable<AclBinding> acls(AclBindingFilter filter) {
    return images.current().security().acls().find(filter);
  }

  @Override
  public int aclCount() {
    return images.current().security().acls().size();
  }

  @Override
  public List<? extends CompletionStage<AclCreateResult>> createAcls(
      AuthorizableRequestContext context, List<AclBinding> rules) {
    ClusterImage image = images.current();
    List<Outcome> checks =
        rules.stream()
            .map(rule -> SecurityDecisions.checkHost(image, rule.entry().host()))
            .toList();
    CompletionStage<AclCreateResult> created =
        create(
            IntStream.range(0, rules.size())
                .filter(i -> checks.get(i).ok())
                .mapToObj(rules::get)
                .toList());
    return checks.stream().map(check -> check.ok() ? created : rejected(check)).toList();
  }

  private CompletionStage<AclCreateResult> create(List<AclBinding> rules) {
    if (rules.isEmpty()) {
      return CompletableFuture.completedFuture(AclCreateResult.SUCCESS);
    }
    return controller
        .<Altered>ask(ControllerClient.TIMEOUT_MS, replyTo -> new CreateAcls(rules, replyTo))
        .thenCompose(
            reply ->
                reply.outcome(0).ok()
                    ? applied(acls -> rules.stream().allMatch(acls::contains))
                        .thenApply(done -> AclCreateResult.SUCCESS)
                    : rejected(reply.outcome(0)));
  }

  private static CompletionStage<AclCreateResult> rejected(Outcome outcome) {
    return CompletableFuture.completedFuture(new AclCreateResult(exception(outcome)));
  }

  @Override
  public List<? extends CompletionStage<AclDeleteResult>> deleteAcls(
      AuthorizableRequestContext context, List<AclBindingFilter> filters) {
    CompletionStage<AclsDeleted> deleted =
        controller
            .<AclsDeleted>ask(
                ControllerClient.TIMEOUT_MS, replyTo -> new DeleteAcls(filters, replyTo))
            .thenCompose(
                reply ->
                    applied(
                            acls ->
                                reply.rules().stream()
                                    .flatMap(Collection::stream)
                                    .noneMatch(acls::contains))
                        .thenApply(done -> reply));
    List<CompletionStage<AclDeleteResult>> results = new ArrayList<>(filters.size());
    for (int i = 0; i < filters.size(); i++) {
      int filter = i;
      results.add(deleted.thenApply(reply -> result(reply, filter)));
    }
    return results;
  }

  private static AclDeleteResult result(AclsDeleted reply, int filter) {
    return reply.outcome().ok()
        ? new AclDeleteResult(
            reply.rules().get(filter).stream().map(AclBindingDeleteResult::new).toList())
        : new AclDeleteResult(exception(reply.outcome()));
  }

  /** Waits until this node has applied a change, so that the client can rely on it here. */
  private CompletableFuture<?> applied(Predicate<AclImage> change) {
    return waits.until(image -> change.test(image.security().acls()), APPLY_TIMEOUT_MS);
  }

  private static ApiException exception(Outcome outcome) {
    return outcome.toError().exception(outcome.message());
  }

  /** The ACLs come with the metadata, which a node has before it serves clients. */
  @Override
  public Map<Endpoint, ? extends CompletionStage<Void>> start(AuthorizerServerInfo serverInfo) {
    return Collections.emptyMap();
  }

  @Override
  public void configure(Map<String, ?> configs) {}

  @Override
  public void close() {}
}
