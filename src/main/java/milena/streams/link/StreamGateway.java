package milena.streams.link;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.util.ByteString;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import milena.streams.link.StreamMessage.Ask;
import milena.streams.link.StreamMessage.Response;
import org.apache.kafka.common.protocol.Errors;

/**
 * Serves the streams of other brokers: parses requests, passes them to the {@link LocalBroker}, and
 * sends the responses. It only stores incomplete requests.
 */
public final class StreamGateway extends AbstractBehavior<StreamMessage> {
  /** The actor's name, by which others find it and which the remoting settings use. */
  public static final String NAME = "streams";

  /**
   * Maximum number of incomplete requests. The oldest is dropped first, since its parts were lost.
   */
  private static final int PARTIAL_MAX = 64;

  private record Sender(ActorRef<StreamMessage> asker, long id) {}

  private final LocalBroker broker;
  private final Map<Sender, MessageAssembler> partial = new LinkedHashMap<>();

  private StreamGateway(ActorContext<StreamMessage> context, LocalBroker broker) {
    super(context);
    this.broker = broker;
  }

  public static Behavior<StreamMessage> create(LocalBroker broker) {
    return Behaviors.setup(context -> new StreamGateway(context, broker));
  }

  @Override
  public Receive<StreamMessage> createReceive() {
    return newReceiveBuilder().onMessage(Ask.class, this::onAsk).build();
  }

  private Behavior<StreamMessage> onAsk(Ask ask) {
    ByteString whole = whole(ask);
    if (whole != null) {
      try {
        serve(ask, Payloads.request(whole));
      } catch (RuntimeException e) {
        getContext().getLog().warn("Invalid stream request from {}", ask.replyTo().path(), e);
        respond(ask, Payloads.failed(Errors.INVALID_REQUEST));
      }
    }
    return this;
  }

  private ByteString whole(Ask ask) {
    if (ask.parts() == 1) {
      return ask.bytes();
    }
    Sender sender = new Sender(ask.replyTo(), ask.id());
    ByteString whole = partial.computeIfAbsent(sender, first -> new MessageAssembler()).add(ask);
    if (whole != null) {
      partial.remove(sender);
    } else if (partial.size() > PARTIAL_MAX) {
      partial.remove(partial.keySet().iterator().next());
    }
    return whole;
  }

  private void serve(Ask ask, Object request) {
    if (request instanceof ReadRequest read) {
      respondWhenDone(ask, broker.read(read).thenApply(Payloads::of));
    } else if (request instanceof WriteRequest write) {
      respondWhenDone(ask, broker.write(write).thenApply(Payloads::of));
    } else {
      Payloads.Call call = (Payloads.Call) request;
      respondWhenDone(
          ask,
          broker
              .call(call.clientId(), call.request(), call.version())
              .thenApply(response -> Payloads.called(response, call.version())));
    }
  }

  /** May run on any thread, since sending to an actor is thread-safe. */
  private static void respondWhenDone(Ask ask, CompletionStage<ByteString> response) {
    response.whenComplete(
        (bytes, failure) ->
            respond(ask, failure == null ? bytes : Payloads.failed(Errors.forException(failure))));
  }

  private static void respond(Ask ask, ByteString bytes) {
    int parts = StreamMessage.partsOf(bytes);
    for (int part = 0; part < parts; part++) {
      ask.replyTo().tell(new Response(ask.id(), part, parts, StreamMessage.part(bytes, part)));
    }
  }
}
