package milena.node.network;

import akka.actor.AbstractActor;
import akka.actor.ActorRef;
import akka.actor.Props;
import akka.actor.SupervisorStrategy;
import akka.actor.Terminated;
import akka.io.Tcp;
import akka.io.TcpMessage;
import java.util.ArrayDeque;
import java.util.Queue;
import milena.broker.membership.ControllerNames;
import milena.broker.membership.DialingMailbox;
import milena.broker.membership.UnreachablePorts;
import milena.common.config.QuorumConfig.Address;

/** Serves Akka's remoting with the sockets of a {@link NodePort}, as Akka's TCP manager would. */
final class RemotingSockets extends AbstractActor {
  /** The dispatcher of remoting. The test kit blocks it to disconnect the node. */
  static final String DISPATCHER = "akka.remote.default-remote-dispatcher";

  private record Dialled(RemotingChannel channel, ActorRef stream) {}

  private final NodePort port;
  private final ControllerNames names;
  private final Queue<RemotingChannel> waiting = new ArrayDeque<>();
  private ActorRef remoting;
  private int wanted;

  static Props props(NodePort port, ControllerNames names) {
    return Props.create(RemotingSockets.class, () -> new RemotingSockets(port, names))
        .withDispatcher(DISPATCHER);
  }

  private RemotingSockets(NodePort port, ControllerNames names) {
    this.port = port;
    this.names = names;
  }

  @Override
  public SupervisorStrategy supervisorStrategy() {
    return SupervisorStrategy.stoppingStrategy();
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .match(Tcp.Bind.class, this::onBind)
        .match(Tcp.ResumeAccepting.class, resume -> accept(resume.batchSize()))
        .match(RemotingChannel.class, this::onArrived)
        .match(Tcp.Connect.class, this::onConnect)
        .match(Dialled.class, dialled -> hand(dialled.channel(), dialled.stream()))
        .matchEquals(TcpMessage.unbind(), unbind -> onUnbind())
        .build();
  }

  private void onBind(Tcp.Bind bind) {
    ActorRef self = getSelf();
    remoting = bind.handler();
    port.carry(channel -> self.tell(channel, self))
        .whenComplete(
            (address, failure) ->
                bind.handler()
                    .tell(
                        failure == null
                            ? new Tcp.Bound(address)
                            : bind.failureMessage().withCause(failure),
                        self));
  }

  private void onArrived(RemotingChannel channel) {
    waiting.add(channel);
    accept(0);
  }

  private void accept(int more) {
    for (wanted += more; wanted > 0 && !waiting.isEmpty(); wanted--) {
      hand(waiting.remove(), remoting);
    }
  }

  private void onConnect(Tcp.Connect connect) {
    ActorRef self = getSelf();
    ActorRef stream = getSender();
    Address name = DialingMailbox.nameIn(connect);
    Address address = names.addressOf(name);
    boolean isController = names.connecting(name);
    if (!isController) {
      getContext().getSystem().getEventStream().publish(new UnreachablePorts.Connecting(name));
    }
    port.connect(address, isController ? found -> names.confirm(name, address, found) : any -> {})
        .whenComplete(
            (channel, failure) -> {
              if (failure != null && isController) {
                names.failed(name, address);
              }
              if (failure == null) {
                self.tell(new Dialled(channel, stream), self);
              } else {
                stream.tell(connect.failureMessage().withCause(failure.getCause()), self);
              }
            });
  }

  /** Gives a connection its actor, and tells the stream that asked for it. */
  private void hand(RemotingChannel channel, ActorRef stream) {
    ActorRef connection =
        getContext()
            .actorOf(
                Props.create(Connection.class, () -> new Connection(channel, stream))
                    .withDispatcher(DISPATCHER));
    stream.tell(channel.connected(), connection);
  }

  private void onUnbind() {
    port.server().pause(); // refused connections tell other nodes that this run has ended
    getSender().tell(Tcp.Unbound$.MODULE$, getSelf());
  }

  /** Takes a stream's commands for one connection. Both end together. */
  private static final class Connection extends AbstractActor {
    private final RemotingChannel channel;
    private ActorRef stream;

    Connection(RemotingChannel channel, ActorRef stream) {
      this.channel = channel;
      this.stream = getContext().watch(stream);
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder()
          .match(Tcp.Register.class, this::onRegister)
          .matchEquals(TcpMessage.resumeReading(), resume -> channel.read())
          .match(Tcp.Write.class, this::onWrite)
          .match(Tcp.CloseCommand.class, this::onClose)
          .match(Terminated.class, ended -> getContext().stop(getSelf()))
          .build();
    }

    private void onRegister(Tcp.Register register) {
      getContext().unwatch(stream);
      stream = getContext().watch(register.handler());
      ActorRef self = getSelf();
      channel.register(event -> register.handler().tell(event, self));
    }

    /** A stream sends empty writes while it gathers more. */
    private void onWrite(Tcp.Write write) {
      if (write.data().isEmpty()) {
        stream.tell(write.ack(), getSelf());
      } else {
        channel.write(write);
      }
    }

    private void onClose(Tcp.CloseCommand close) {
      stream.tell(close.event(), getSelf());
      getContext().stop(getSelf());
    }

    @Override
    public void postStop() {
      channel.close();
    }
  }
}
