import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.sharding.typed.javadsl.EntityTypeKey;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.javadsl.CommandHandler;
import akka.persistence.typed.javadsl.Effect;
import akka.persistence.typed.javadsl.EventHandler;
import akka.persistence.typed.javadsl.EventSourcedBehavior;

/** An event-sourced account that applies each deposit once, however often its record is read. */
final class Account
    extends EventSourcedBehavior<Account.Deposit, Account.Deposited, Account.State> {
  static final EntityTypeKey<Deposit> TYPE = EntityTypeKey.create(Deposit.class, "account");

  /** Marks the messages that cross nodes while a shard has not yet followed its partition. */
  interface Message {}

  record Deposit(String account, long offset, long cents, ActorRef<Balance> replyTo)
      implements Message {}

  record Balance(long cents, String node) implements Message {}

  record Deposited(long offset, long cents) {}

  record State(long lastOffset, long cents) {}

  private final String node;

  private Account(String id, String node) {
    super(PersistenceId.ofUniqueId(id));
    this.node = node;
  }

  static Behavior<Deposit> create(String id, String node) {
    return Behaviors.setup(context -> new Account(id, node));
  }

  @Override
  public State emptyState() {
    return new State(-1, 0);
  }

  @Override
  public CommandHandler<Deposit, Deposited, State> commandHandler() {
    return this::deposit;
  }

  private Effect<Deposited, State> deposit(State state, Deposit deposit) {
    if (deposit.offset() <= state.lastOffset()) {
      return Effect().reply(deposit.replyTo(), new Balance(state.cents(), node));
    }
    return Effect()
        .persist(new Deposited(deposit.offset(), deposit.cents()))
        .thenReply(deposit.replyTo(), next -> new Balance(next.cents(), node));
  }

  @Override
  public EventHandler<State, Deposited> eventHandler() {
    return (state, event) -> new State(event.offset(), state.cents() + event.cents());
  }
}
