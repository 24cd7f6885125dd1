package milena.broker.controller;

import akka.actor.typed.ActorRef;

/**
 * The controller decides such a command in {@link CommandDecisions}, commits the proposed events,
 * and then sends the reply.
 *
 * @param <R> the reply
 */
public interface DecidingCommand<R> extends Controller.Command {

  ActorRef<R> replyTo();
}
