package milena.streams.engine;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Adapter;
import akka.japi.Pair;
import akka.stream.Attributes;
import akka.stream.Outlet;
import akka.stream.SourceShape;
import akka.stream.SubscriptionWithCancelException;
import akka.stream.stage.AbstractGraphStageWithMaterializedValue;
import akka.stream.stage.AsyncCallback;
import akka.stream.stage.GraphStageLogic;
import akka.stream.stage.OutHandler;
import java.util.Collection;
import java.util.Set;
import java.util.UUID;
import milena.streams.ConsumerMessage.OffsetKeeper;
import milena.streams.ConsumerSettings;
import milena.streams.Subscription;
import milena.streams.Subscription.AutoSubscription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidGroupIdException;

/**
 * A source with a {@link ConsumerSession}. Subclasses say how the session's partitions become
 * elements.
 *
 * @param <M> what a record becomes
 * @param <T> type of the source's elements
 */
abstract class SourceStage<K, V, M, T>
    extends AbstractGraphStageWithMaterializedValue<SourceShape<T>, SessionControl> {

  final ConsumerSettings<K, V> settings;
  final Emission<K, V, M> emission;
  final Outlet<T> out;
  private final SourceShape<T> shape;
  private final Subscription subscription;

  /**
   * @throws InvalidGroupIdException when the subscription needs a group and there is none
   */
  SourceStage(
      String outlet,
      ConsumerSettings<K, V> settings,
      Subscription subscription,
      Emission<K, V, M> emission) {
    if (subscription instanceof AutoSubscription && settings.groupId().isEmpty()) {
      throw new InvalidGroupIdException(
          "This subscription needs a consumer group: set ConsumerSettings.withGroupId");
    }
    this.settings = settings;
    this.subscription = subscription;
    this.emission = emission;
    this.out = Outlet.create(outlet);
    this.shape = SourceShape.of(out);
  }

  @Override
  public SourceShape<T> shape() {
    return shape;
  }

  @Override
  public Pair<GraphStageLogic, SessionControl> createLogicAndMaterializedValuePair(
      Attributes inherited) {
    SessionLogic logic = logic();
    return Pair.create(logic, logic.control);
  }

  abstract SessionLogic logic();

  /** One run of the source: it starts the session, and ends it. */
  abstract class SessionLogic extends GraphStageLogic
      implements OutHandler, ConsumerSession.Listener {
    private final SessionControl control;
    private final AsyncCallback<Runnable> tasks = createAsyncCallback(Runnable::run);
    private ActorRef<ConsumerSession.Command> session;
    private OffsetKeeper keeper;
    private boolean hasFailed;

    SessionLogic() {
      super(shape);
      this.control = new SessionControl(() -> tasks.invoke(this::completeStage));
      setHandler(out, this);
    }

    @Override
    public void onDownstreamFinish(Throwable cause) {
      hasFailed = !(cause instanceof SubscriptionWithCancelException.NonFailureCancellation);
      cancelStage(cause);
    }

    OffsetKeeper keeper() {
      return keeper;
    }

    @Override
    public void preStart() {
      session =
          Adapter.toTyped(materializer().system())
              .systemActorOf(
                  ConsumerSession.create(settings, subscription, this, control.closed()),
                  "milena-consumer-" + UUID.randomUUID(),
                  Props.empty());
      keeper = new SessionOffsets(session, control.closed(), settings.commitTimeout());
      control.began(session);
    }

    @Override
    public void added(Collection<PartitionFeed> feeds) {
      tasks.invoke(() -> onAdded(feeds));
    }

    @Override
    public void gone(Set<TopicPartition> partitions) {
      tasks.invoke(() -> onGone(partitions));
    }

    @Override
    public void failed(Throwable cause) {
      tasks.invoke(
          () -> {
            hasFailed = true;
            failStage(cause);
          });
    }

    abstract void onAdded(Collection<PartitionFeed> feeds);

    abstract void onGone(Set<TopicPartition> partitions);

    @Override
    public void postStop() {
      // After a failure nothing is left to commit; otherwise elements may still be in progress.
      session.tell(
          hasFailed || !emission.commits()
              ? ConsumerSession.Close.INSTANCE
              : new ConsumerSession.CloseIn(settings.stopTimeout()));
      control.stageEnded();
    }
  }
}
