package milena.it.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A mix of operations that affect each other. Consecutive seeds take the scenarios in turn. */
enum Scenario {
  TOPICS,
  CONFIGS,
  ACLS_AND_QUOTAS,
  RECORDS,
  CLASSIC_GROUPS,
  CONSUMER_GROUPS,
  STREAMS_GROUPS,
  SHARE_GROUPS,
  SHARE_DELIVERY,
  MIXED_GROUPS,
  TRANSACTIONS;

  /** The topics with which every sequence starts. */
  static final Map<String, Integer> PARTITION_COUNTS = Map.of("~a", 2, "~b", 1);

  private static final int GENERATED_OPERATIONS = 40;

  static Scenario of(long seed) {
    return values()[Math.floorMod(seed, values().length)];
  }

  /** The set-up, the generated operations, and the queries of the resulting state. */
  static List<Operation> sequence(long seed, int nodes) {
    Choices any = new Choices(seed, nodes);
    List<Operation> sequence = of(seed).setUp(nodes);
    Supplier<Operation> generator = of(seed).generator(any);
    Stream.generate(generator).limit(GENERATED_OPERATIONS).forEachOrdered(sequence::add);
    sequence.addAll(VisibleState.queries(nodes));
    return sequence;
  }

  List<Operation> setUp(int nodes) {
    List<Operation> setUp = new ArrayList<>();
    setUp.add(TopicOperations.create(PARTITION_COUNTS, nodes));
    switch (this) {
      case SHARE_GROUPS -> setUp.add(RecordOperations.produce("~a", 0, Batches.valid(3)));
      case SHARE_DELIVERY -> {
        setUp.addAll(ShareDeliveryOperations.subscribe("~g", "~a"));
        setUp.addAll(ShareDeliveryOperations.subscribe("~h", "~b"));
      }
      case TRANSACTIONS, MIXED_GROUPS ->
          Stream.of("~x", "~y", TransactionOperations.IDEMPOTENT)
              .forEach(producer -> setUp.add(TransactionOperations.init(producer)));
      default -> {}
    }
    return setUp;
  }

  private Supplier<Operation> generator(Choices any) {
    var topics = new TopicOperations(any);
    var configs = new ConfigOperations(any);
    var acls = new AclOperations(any);
    var quotas = new QuotaOperations(any);
    var records = new RecordOperations(any);
    var groups = new GroupOperations(any);
    var classic = new ClassicGroupOperations(any);
    var consumers = new ConsumerGroupOperations(any);
    var streams = new StreamsGroupOperations(any);
    var shares = new ShareGroupOperations(any);
    var delivery = new ShareDeliveryOperations(any);
    var transactions = new TransactionOperations(any);
    List<String> members = members();
    Supplier<Operation> groupAdmin =
        any.mix(
            groups::describe,
            groups::list,
            groups::delete,
            groups::findCoordinator,
            groups::deleteOffsets);
    Supplier<Operation> anyGroup =
        any.mix(groupAdmin, () -> groups.commit(members), () -> groups.fetchOffsets(members));
    Supplier<Operation> topicChange =
        any.mix(topics::create, topics::addPartitions, topics::delete);
    Supplier<Operation> leaderChange = any.mix(topics::reassign, topics::electLeaders);
    Supplier<Operation> shareOffsets =
        any.mix(shares::alterOffsets, shares::describeOffsets, shares::deleteOffsets);
    Supplier<Operation> transactionalOffsets = () -> transactions.commitOffsets(members);
    return switch (this) {
      case TOPICS ->
          any.mix(
              topics::create,
              topicChange,
              leaderChange,
              topics::metadata,
              any.mix(topics::describePartitions, topics::listReassignments));
      case CONFIGS ->
          any.mix(
              configs::alter,
              configs::alter,
              configs::replace,
              configs::describe,
              configs::listResources);
      case ACLS_AND_QUOTAS ->
          any.mix(
              acls::create, any.mix(acls::describe, acls::delete), quotas::alter, quotas::describe);
      case RECORDS ->
          any.mix(
              records::produce,
              records::produce,
              records::fetch,
              records::listOffsets,
              any.mix(
                  records::delete,
                  records::endOfEpoch,
                  leaderChange,
                  any.mix(configs::restrictRecords, topicChange)));
      case CLASSIC_GROUPS ->
          any.mix(
              classic::join, classic::sync, any.mix(classic::heartbeat, classic::leave), anyGroup);
      case CONSUMER_GROUPS ->
          any.mix(
              consumers::heartbeat,
              consumers::heartbeat,
              anyGroup,
              any.mix(anyGroup, anyGroup, topicChange));
      case STREAMS_GROUPS -> any.mix(streams::heartbeat, anyGroup);
      case SHARE_GROUPS -> any.mix(shares::heartbeat, shareOffsets, shareOffsets, groupAdmin);
      case SHARE_DELIVERY ->
          any.mix(
              delivery::fetch,
              delivery::fetch,
              delivery::acknowledge,
              delivery::acknowledge,
              shares::describeOffsets);
      // The range assignor sorts by member id, which is random for a dynamic classic member.
      case MIXED_GROUPS ->
          any.mix(
              () -> classic.join("static"),
              any.mix(classic::sync, classic::heartbeat, classic::leave),
              consumers::heartbeat,
              any.mix(streams::heartbeat, shares::heartbeat, shareOffsets),
              any.mix(transactionalOffsets, transactions::end),
              anyGroup);
      case TRANSACTIONS ->
          any.mix(
              transactions::produce,
              transactions::produce,
              transactions::end,
              any.mix(transactions::init, transactions::addPartitions, transactions::addOffsets),
              any.mix(transactionalOffsets, anyGroup),
              any.mix(
                  transactions::describe,
                  transactions::list,
                  transactions::describeProducers,
                  records::fetch,
                  records::listEndOffsets));
    };
  }

  private List<String> members() {
    return switch (this) {
      case CLASSIC_GROUPS -> ClassicGroupOperations.MEMBERS;
      case CONSUMER_GROUPS -> ConsumerGroupOperations.MEMBERS;
      case STREAMS_GROUPS -> StreamsGroupOperations.MEMBERS;
      default -> List.of("static", "c1", "s1");
    };
  }
}
