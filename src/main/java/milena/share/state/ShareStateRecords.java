package milena.share.state;

import static milena.common.Codec.INT16;
import static milena.common.Codec.INT32;
import static milena.common.Codec.INT64;
import static milena.common.Codec.INT8;
import static milena.common.Codec.STRING;
import static milena.common.Codec.UUID;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.ToIntFunction;
import milena.common.Codec;
import milena.common.FieldCursor;
import milena.common.TopicIdPartition;
import milena.share.state.ShareStateEvent.Deleted;
import milena.share.state.ShareStateEvent.Snapshot;
import milena.share.state.ShareStateEvent.Update;

/**
 * Encodes share partition states as records of {@code __share_group_state}, in Apache Kafka's
 * formats, so that Kafka's tools can read the topic. A snapshot's key without a value means that
 * the state is deleted.
 */
public final class ShareStateRecords {
  private static final short SNAPSHOT_KEY = 0;
  private static final short UPDATE_KEY = 1;
  private static final int VERSION = 0;
  private static final int NO_COUNT = -1;

  private static final Codec<DeliveryState> STATE = INT8.as(DeliveryState::ofId, DeliveryState::id);
  private static final Codec<List<StateBatch>> BATCHES =
      Codec.struct(ShareStateRecords::batchLayout).list();
  private static final Codec<Key> KEY = Codec.struct(ShareStateRecords::keyLayout);
  private static final Codec<Snapshot> SNAPSHOT = Codec.struct(ShareStateRecords::snapshotLayout);
  private static final Codec<Update> UPDATE = Codec.struct(ShareStateRecords::updateLayout);

  private ShareStateRecords() {}

  public record Read(SharePartitionKey key, ShareStateEvent event) {}

  private record Key(short type, SharePartitionKey state) {}

  public static ByteBuffer key(SharePartitionKey key, ShareStateEvent event) {
    return KEY.encode(new Key(event instanceof Update ? UPDATE_KEY : SNAPSHOT_KEY, key));
  }

  /** Returns null, a tombstone, for {@link Deleted}. */
  public static ByteBuffer value(ShareStateEvent event) {
    if (event instanceof Snapshot snapshot) {
      return SNAPSHOT.encode(snapshot);
    }
    return event instanceof Update update ? UPDATE.encode(update) : null;
  }

  /**
   * Reads a record back.
   *
   * @param value null in a tombstone
   * @return empty for records in versions that aren't known here
   * @throws RuntimeException when the record is damaged
   */
  public static Optional<Read> read(ByteBuffer key, ByteBuffer value) {
    short type = INT16.decode(key);
    if (type != SNAPSHOT_KEY && type != UPDATE_KEY) {
      return Optional.empty();
    }
    SharePartitionKey state = KEY.decode(key).state();
    if (value == null) {
      return Optional.of(new Read(state, new Deleted()));
    }
    return INT16.decode(value) == VERSION
        ? Optional.of(new Read(state, (type == UPDATE_KEY ? UPDATE : SNAPSHOT).decode(value)))
        : Optional.empty();
  }

  private static Key keyLayout(FieldCursor<Key> fields) {
    return new Key(
        fields.next(INT16, Key::type),
        new SharePartitionKey(
            fields.next(STRING, key -> key.state().groupId()),
            new TopicIdPartition(
                fields.next(UUID, key -> key.state().partition().topicId()),
                fields.next(INT32, key -> key.state().partition().partition()))));
  }

  private static Snapshot snapshotLayout(FieldCursor<Snapshot> fields) {
    fields.version(any -> VERSION, VERSION);
    int snapshotEpoch = fields.next(INT32, each -> each.state().snapshotEpoch());
    int stateEpoch = fields.next(INT32, each -> each.state().stateEpoch());
    int leaderEpoch = fields.next(INT32, each -> each.state().leaderEpoch());
    long startOffset = fields.next(INT64, each -> each.state().startOffset());
    fields.next(INT64, Snapshot::timeMs); // when it was created
    long writtenMs = fields.next(INT64, Snapshot::timeMs);
    List<StateBatch> batches = fields.next(BATCHES, each -> each.state().batches());
    finalCount(fields, each -> each.state().finalCount());
    return new Snapshot(
        new ShareState(snapshotEpoch, 0, stateEpoch, leaderEpoch, startOffset, batches), writtenMs);
  }

  private static Update updateLayout(FieldCursor<Update> fields) {
    fields.version(any -> VERSION, VERSION);
    Update update =
        new Update(
            fields.next(INT32, Update::snapshotEpoch),
            fields.next(INT32, Update::leaderEpoch),
            fields.next(INT64, Update::startOffset),
            NO_COUNT,
            fields.next(BATCHES, Update::batches));
    finalCount(fields, Update::finalCount);
    return update;
  }

  /** Only Kafka's tools use the stored count: it follows from the batches. */
  private static <T> void finalCount(FieldCursor<T> fields, ToIntFunction<T> count) {
    fields.tag(0, INT32, each -> Math.max(NO_COUNT, count.applyAsInt(each)), NO_COUNT);
  }

  private static StateBatch batchLayout(FieldCursor<StateBatch> fields) {
    return new StateBatch(
        fields.next(INT64, StateBatch::firstOffset),
        fields.next(INT64, StateBatch::lastOffset),
        fields.next(STATE, StateBatch::state),
        fields.next(INT16, StateBatch::deliveryCount));
  }
}
