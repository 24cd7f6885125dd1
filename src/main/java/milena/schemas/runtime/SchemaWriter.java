package milena.schemas.runtime;

import akka.actor.typed.ActorRef;
import milena.common.CborSerializable;
import milena.schemas.core.ChangeResult;
import milena.schemas.core.RegistryError;
import milena.schemas.core.RegistryJson;
import milena.schemas.core.SchemaChange;
import milena.schemas.core.SchemaDecision;

/** The messages that a {@code SchemaWriterActor} receives from other nodes, and its reply. */
public interface SchemaWriter {
  /** Not sealed, because the actor adds its local messages. */
  interface Command {}

  /** A broker that is not the leader ignores a fetch. */
  record Fetch(long number, SchemaFollower.Position from, ActorRef<SchemaFollower.Command> replyTo)
      implements Command, CborSerializable {
    public void respond(SchemaFollower.Chunk chunk) {
      replyTo.tell(new SchemaFollower.Fetched(number, from, chunk));
    }
  }

  /** Asks this broker to pass a fetch on to the leader. */
  record Relay(Fetch fetch) implements Command, CborSerializable {}

  record Write(SchemaChange change, ActorRef<Written> replyTo)
      implements Command, CborSerializable {}

  /**
   * The result of a change.
   *
   * @param errorCode 0 on success; {@link RegistryError#NO_LEADER} only if nothing was appended
   * @param response the JSON for the client; null after an error
   */
  record Written(int errorCode, String error, byte[] response, boolean hasRecords)
      implements CborSerializable {
    private static final int MAX_ERROR_CHARS = 32 << 10;

    public static Written failed(RegistryError error) {
      String message = error.getMessage();
      return new Written(
          error.code(),
          message.substring(0, Math.min(message.length(), MAX_ERROR_CHARS)),
          null,
          false);
    }

    public static Written of(SchemaDecision decision) {
      return new Written(
          0, null, RegistryJson.write(decision.response()), !decision.records().isEmpty());
    }

    public ChangeResult orThrow() {
      if (errorCode != 0) {
        throw new RegistryError(errorCode, error);
      }
      return new ChangeResult(RegistryJson.read(response), hasRecords);
    }
  }
}
