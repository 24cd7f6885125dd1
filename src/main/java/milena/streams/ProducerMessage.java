package milena.streams;

import akka.NotUsed;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;

/** Defines the inputs and results of producer flows. */
public final class ProducerMessage {
  private ProducerMessage() {}

  /**
   * For internal use: the records of any kind of envelope.
   *
   * @hidden
   */
  public static <K, V> List<ProducerRecord<K, V>> recordsOf(Envelope<K, V, ?> envelope) {
    if (envelope instanceof MultiMessage<K, V, ?> multi) {
      return multi.records();
    }
    return envelope instanceof Message<K, V, ?> one ? List.of(one.record()) : List.of();
  }

  /**
   * Any number of records to be written, with a value that is passed through.
   *
   * @param <P> type of the passed value
   */
  public sealed interface Envelope<K, V, P> {
    /** The value that the flow passes on with the result, such as an offset to commit. */
    P passThrough();

    /** Returns the same records with another passed value. */
    <Q> Envelope<K, V, Q> withPassThrough(Q value);
  }

  /** One record. */
  public record Message<K, V, P>(ProducerRecord<K, V> record, P passThrough)
      implements Envelope<K, V, P> {
    @Override
    public <Q> Message<K, V, Q> withPassThrough(Q value) {
      return new Message<>(record, value);
    }
  }

  /** Any number of records. */
  public record MultiMessage<K, V, P>(List<ProducerRecord<K, V>> records, P passThrough)
      implements Envelope<K, V, P> {
    public MultiMessage {
      records = List.copyOf(records);
    }

    public MultiMessage(Collection<ProducerRecord<K, V>> records, P passThrough) {
      this(List.copyOf(records), passThrough);
    }

    @Override
    public <Q> MultiMessage<K, V, Q> withPassThrough(Q value) {
      return new MultiMessage<>(records, value);
    }
  }

  /** No record; only the value is passed through, in order. */
  public record PassThroughMessage<K, V, P>(P passThrough) implements Envelope<K, V, P> {
    @Override
    public <Q> PassThroughMessage<K, V, Q> withPassThrough(Q value) {
      return new PassThroughMessage<>(value);
    }
  }

  /** The result for an envelope whose records are all acknowledged. */
  public sealed interface Results<K, V, P> {
    /** The envelope's pass-through value. */
    P passThrough();
  }

  /** The offset of a {@link Message}'s record. */
  public record Result<K, V, P>(RecordMetadata metadata, Message<K, V, P> message)
      implements Results<K, V, P> {
    /** The record's offset. */
    public long offset() {
      return metadata.offset();
    }

    @Override
    public P passThrough() {
      return message.passThrough();
    }
  }

  /** The offset of one record of a {@link MultiMessage}. */
  public record MultiResultPart<K, V>(RecordMetadata metadata, ProducerRecord<K, V> record) {}

  /** The offsets of a {@link MultiMessage}'s records. */
  public record MultiResult<K, V, P>(List<MultiResultPart<K, V>> parts, P passThrough)
      implements Results<K, V, P> {
    /** The same as {@link #parts}. */
    public List<MultiResultPart<K, V>> getParts() {
      return parts;
    }
  }

  /** The result for a {@link PassThroughMessage}. */
  public record PassThroughResult<K, V, P>(P passThrough) implements Results<K, V, P> {}

  /** One record. */
  public static <K, V> Envelope<K, V, NotUsed> single(ProducerRecord<K, V> record) {
    return new Message<>(record, NotUsed.getInstance());
  }

  /** One record with a passed value. */
  public static <K, V, P> Envelope<K, V, P> single(ProducerRecord<K, V> record, P passThrough) {
    return new Message<>(record, passThrough);
  }

  /** Any number of records. */
  public static <K, V> Envelope<K, V, NotUsed> multi(Collection<ProducerRecord<K, V>> records) {
    return new MultiMessage<>(List.copyOf(records), NotUsed.getInstance());
  }

  /** Any number of records with a passed value. */
  public static <K, V, P> Envelope<K, V, P> multi(
      Collection<ProducerRecord<K, V>> records, P passThrough) {
    return new MultiMessage<>(List.copyOf(records), passThrough);
  }

  /** No record, for streams that have the passed value as their context. */
  public static <K, V> Envelope<K, V, NotUsed> passThrough() {
    return passThrough(NotUsed.getInstance());
  }

  /** No record, only a passed value. */
  public static <K, V, P> Envelope<K, V, P> passThrough(P passThrough) {
    return new PassThroughMessage<>(passThrough);
  }
}
