package milena.kafka.api.admin;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import milena.broker.partition.PartitionRegistry;
import milena.broker.partition.ReplicaDirectory;
import milena.common.Problems;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.ControllerClient;
import milena.kafka.api.ImageWaits;
import milena.metadata.EffectiveSettings;
import milena.metadata.ImageSource;
import org.apache.kafka.common.message.CreateTopicsRequestData;

/**
 * The handlers for topics, settings and the cluster, and their shared dependencies.
 *
 * @param directories this broker's log directories
 * @param blocking runs blocking tasks
 */
public record AdminApis(
    int nodeId,
    ImageSource images,
    EffectiveSettings settings,
    PartitionRegistry registry,
    ControllerClient controller,
    List<ReplicaDirectory> directories,
    LogLevels logLevels,
    Certificates certificates,
    Problems problems,
    Executor blocking) {

  /** CreateTopics, also for topics that other APIs create in a client's name. */
  public ApiHandler<CreateTopicsRequestData> createTopics() {
    return new CreateTopicsHandler(
        controller,
        images,
        settings,
        new TopicReadiness(nodeId, new ImageWaits(images), registry),
        new MutationAdmission(controller));
  }

  /** The handlers that need no broker. A controller takes changes of any broker's settings. */
  public List<ApiHandler<?>> ofControllers() {
    return shared(true);
  }

  private List<ApiHandler<?>> shared(boolean isForAnyBroker) {
    ConfigAlterations alterations =
        new ConfigAlterations(
            nodeId, isForAnyBroker, controller, settings, logLevels, certificates, blocking);
    Voters voters = new Voters(controller, images);
    return List.of(
        new DescribeQuorumHandler(
            controller,
            settings.broker(),
            images,
            new FollowerPositions(images, registry, System::currentTimeMillis),
            System::currentTimeMillis),
        new AlterPartitionReassignmentsHandler(controller),
        new ListPartitionReassignmentsHandler(images),
        new UnregisterBrokerHandler(controller),
        new AddRaftVoterHandler(voters),
        new RemoveRaftVoterHandler(voters),
        new UpdateFeaturesHandler(images, new ImageWaits(images), controller),
        new DescribeConfigsHandler(nodeId, images, settings, logLevels),
        new AlterConfigsHandler(alterations),
        new IncrementalAlterConfigsHandler(alterations));
  }

  public List<ApiHandler<?>> handlers() {
    ImageWaits waits = new ImageWaits(images);
    TopicReadiness readiness = new TopicReadiness(nodeId, waits, registry);
    AutoCreation creation = new AutoCreation(controller, settings, readiness);
    MutationAdmission admission = new MutationAdmission(controller);
    List<ApiHandler<?>> own =
        List.of(
            new MetadataHandler(nodeId, images, settings, creation, admission),
            new DescribeClusterHandler(nodeId, images),
            new DescribeTopicPartitionsHandler(images, settings),
            createTopics(),
            new DeleteTopicsHandler(images, settings, controller, waits, admission),
            new CreatePartitionsHandler(images, controller, readiness, admission),
            new ElectLeadersHandler(controller),
            new ProblemsQuestion(new DescribeLogDirsHandler(registry, directories), problems),
            new ListConfigResourcesHandler(images));
    return Stream.concat(own.stream(), shared(false).stream()).toList();
  }
}
