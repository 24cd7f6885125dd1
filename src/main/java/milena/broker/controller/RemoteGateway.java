package milena.broker.controller;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import com.typesafe.config.Config;
import milena.broker.controller.Controller.Command;
import milena.common.Outcome;
import org.apache.kafka.common.protocol.Errors;

/**
 * Sends commands to the {@link ControllerGateway} of another node. Remoting silently drops messages
 * larger than a frame. So large commands use the large-message stream, where they delay no
 * heartbeat, and those that fit no frame are rejected.
 */
public final class RemoteGateway {
  /** Space for addresses and types in a frame. */
  private static final int HEADER_BYTES = 4 << 10;

  private final ActorRef<Command> small;
  private final ActorRef<Command> large;
  private final Serialization serialization;
  private final long smallBytes;
  private final long largeBytes;

  /**
   * @param small receives small commands, {@link ControllerGateway#REMOTE}
   * @param large receives the others, {@link ControllerGateway#REMOTE_LARGE}
   */
  public RemoteGateway(ActorSystem<?> system, ActorRef<Command> small, ActorRef<Command> large) {
    this.small = small;
    this.large = large;
    this.serialization = SerializationExtension.get(system);
    Config frames = system.settings().config().getConfig("akka.remote.artery.advanced");
    this.smallBytes = frames.getBytes("maximum-frame-size") - HEADER_BYTES;
    this.largeBytes = frames.getBytes("maximum-large-frame-size") - HEADER_BYTES;
  }

  /** Sends a command, or rejects it with POLICY_VIOLATION if it is too large. */
  void tell(Command command) {
    int bytes = serialization.serialize(command).get().length;
    if (bytes <= smallBytes) {
      small.tell(command);
    } else if (bytes <= largeBytes) {
      large.tell(command);
    } else {
      command.reject(
          Outcome.of(
              Errors.POLICY_VIOLATION,
              "The request to the controller has %d bytes, and the limit is %d: split it."
                  .formatted(bytes, largeBytes)));
    }
  }
}
