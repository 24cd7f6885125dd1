package milena.broker.controller;

import akka.actor.typed.ActorRef;
import java.util.List;
import milena.common.CborSerializable;
import milena.common.Outcome;
import milena.metadata.ClusterImage;
import milena.metadata.DelegationToken;
import milena.metadata.decision.Proposal;
import milena.metadata.decision.SecurityDecisions;
import milena.metadata.decision.SecurityDecisions.QuotaChange;
import milena.metadata.decision.SecurityDecisions.UserChange;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.protocol.Errors;

/** Defines the controller's commands about ACLs, users, quotas and delegation tokens. */
public final class SecurityCommands {
  /** The most ACLs that one command deletes, since the reply lists them. */
  private static final int MAX_DELETED_ACLS = 10_000;

  private static final Outcome TOO_MANY_ACLS =
      Outcome.of(
          Errors.INVALID_REQUEST,
          "The filters match more than %d ACLs: delete them in parts.".formatted(MAX_DELETED_ACLS));

  private SecurityCommands() {}

  /** A command whose reply has only outcomes. */
  private interface Change extends DecidingCommand<Altered> {
    @Override
    default void reject(Outcome outcome) {
      replyTo().tell(Altered.all(outcome));
    }
  }

  /** Adds ACLs. */
  public record CreateAcls(List<AclBinding> rules, ActorRef<Altered> replyTo) implements Change {
    public CreateAcls {
      rules = List.copyOf(rules);
    }

    @Override
    public Proposal<Altered> decide(ClusterImage image, ControllerTerm term) {
      return SecurityDecisions.createAcls(image, rules).map(Altered::all);
    }
  }

  /** Removes the ACLs that the filters select. */
  public record DeleteAcls(List<AclBindingFilter> filters, ActorRef<AclsDeleted> replyTo)
      implements DecidingCommand<AclsDeleted> {
    public DeleteAcls {
      filters = List.copyOf(filters);
    }

    @Override
    public void reject(Outcome outcome) {
      replyTo.tell(new AclsDeleted(outcome, List.of()));
    }

    @Override
    public Proposal<AclsDeleted> decide(ClusterImage image, ControllerTerm term) {
      Proposal<List<List<AclBinding>>> proposal = SecurityDecisions.deleteAcls(image, filters);
      return proposal.events().size() > MAX_DELETED_ACLS
          ? Proposal.reply(new AclsDeleted(TOO_MANY_ACLS, List.of()))
          : proposal.map(acls -> new AclsDeleted(Outcome.SUCCESS, acls));
    }
  }

  /** The removed ACLs of each filter, in order; none at all after an error. */
  public record AclsDeleted(Outcome outcome, List<List<AclBinding>> rules)
      implements CborSerializable {}

  /** Changes users' SCRAM credentials. */
  public record AlterUsers(List<UserChange> users, ActorRef<Altered> replyTo) implements Change {
    public AlterUsers {
      users = List.copyOf(users);
    }

    @Override
    public Proposal<Altered> decide(ClusterImage image, ControllerTerm term) {
      return SecurityDecisions.alterUsers(image, users).map(Altered::new);
    }
  }

  /** Changes the limits of users, client ids and addresses. */
  public record AlterQuotas(List<QuotaChange> quotas, ActorRef<Altered> replyTo) implements Change {
    public AlterQuotas {
      quotas = List.copyOf(quotas);
    }

    @Override
    public Proposal<Altered> decide(ClusterImage image, ControllerTerm term) {
      return SecurityDecisions.alterQuotas(image, quotas).map(Altered::all);
    }
  }

  /** Adds a delegation token. */
  public record CreateToken(DelegationToken token, ActorRef<Altered> replyTo) implements Change {
    @Override
    public Proposal<Altered> decide(ClusterImage image, ControllerTerm term) {
      return SecurityDecisions.createToken(image, token).map(Altered::all);
    }
  }

  /**
   * Changes when a delegation token ends.
   *
   * @param expiryMs 0 to remove the token
   */
  public record EndToken(String id, long expiryMs, ActorRef<Altered> replyTo) implements Change {
    @Override
    public Proposal<Altered> decide(ClusterImage image, ControllerTerm term) {
      return SecurityDecisions.endToken(image, id, expiryMs).map(Altered::all);
    }
  }

  /** One result for each item, in order, or a single one for all of them. */
  public record Altered(List<Outcome> outcomes) implements CborSerializable {
    public Altered {
      outcomes = List.copyOf(outcomes);
    }

    static Altered all(Outcome outcome) {
      return new Altered(List.of(outcome));
    }

    /** The result of an item. */
    public Outcome outcome(int item) {
      return outcomes.get(outcomes.size() == 1 ? 0 : item);
    }
  }
}
