package milena.kafka.server;

import static milena.kafka.server.ConnectionFixture.answerOf;
import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertNull;
import static org.junit.Assert.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import milena.common.ClientText;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.ApiRegistry;
import milena.kafka.api.ApiSpec;
import milena.kafka.api.RequestContext;
import milena.kafka.api.ResponseLimit;
import milena.kafka.server.ConnectionFixture.Slice;
import milena.kafka.server.limits.Logins;
import milena.kafka.server.limits.LongLists;
import milena.kafka.server.wire.ChunkedFileWriter;
import milena.kafka.server.wire.RequestReader;
import milena.testing.FilledRequests;
import milena.testing.FilledRequests.Filled;
import milena.testing.FilledRequests.Place;
import org.apache.kafka.common.message.ApiMessageType.ListenerType;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.junit.After;
import org.junit.Assert;
import org.junit.Test;
import org.scalatestplus.junit.JUnitSuite;

/** Provides a server with a small heap, whose handlers respond when the test says so. */
public abstract class SmallHeapFixture extends JUnitSuite {
  /** A request may take 2 MiB of it, which is 4,096 entries, and all together twice that. */
  static final int HEAP_BYTES = 12 << 20;

  static final String LONGEST = "n".repeat(ClientText.NAME_CHARS_MAX);
  static final String TOO_LONG = "n".repeat(30_000);

  private final AtomicLong nowNanos = new AtomicLong();
  final List<ApiMessage> served = new ArrayList<>();
  final List<CompletableFuture<ApiMessage>> answers = new ArrayList<>();
  final List<EmbeddedChannel> channels = new ArrayList<>();
  Error thrown;

  final ServerContext server =
      ServerContext.of(
          ServerConfigs.of(List.of()),
          new ApiRegistry(
              ApiKeys.apisForListener(ListenerType.BROKER).stream()
                  .collect(Collectors.toMap(api -> api, api -> new Waiting()))),
          nowNanos::get,
          Logins.withThreads(),
          HEAP_BYTES);

  @After
  public void everythingIsGivenBack() {
    closeAll();
    assertEquals(0, server.heap().takenBytes());
  }

  static FetchRequestData fetch(int replicaId, int partitions) {
    var topic = new FetchRequestData.FetchTopic();
    topic.setPartitions(Collections.nCopies(partitions, new FetchRequestData.FetchPartition()));
    return new FetchRequestData()
        .setReplicaState(new FetchRequestData.ReplicaState().setReplicaId(replicaId))
        .setTopics(List.of(topic));
  }

  void pass(long ms) {
    nowNanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(ms));
    for (EmbeddedChannel channel : channels) {
      channel.advanceTimeBy(ms, TimeUnit.MILLISECONDS);
      channel.runPendingTasks();
    }
  }

  EmbeddedChannel send(ApiMessage request) {
    return sendAs("client", request);
  }

  EmbeddedChannel sendAs(String clientId, ApiMessage request) {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    EmbeddedChannel channel = connect(new EmbeddedChannel());
    channel.writeInbound(Frames.request(api, api.latestVersion(false), 1, clientId, request));
    return channel;
  }

  EmbeddedChannel connect(EmbeddedChannel channel) {
    channel.freezeTime();
    ClientConnection.on(channel, "PLAINTEXT", server);
    channel.pipeline().fireChannelActive();
    channels.add(channel);
    return channel;
  }

  void closeAll() {
    server.connections().end(every -> true);
    channels.forEach(EmbeddedChannel::runPendingTasks);
    channels.forEach(EmbeddedChannel::finishAndReleaseAll);
    channels.clear();
  }

  /** Answers when the test says so. */
  private final class Waiting implements ApiHandler<ApiMessage> {
    @Override
    public CompletionStage<ApiMessage> handle(RequestContext context, ApiMessage request) {
      if (thrown != null) {
        throw thrown;
      }
      served.add(request);
      answers.add(new CompletableFuture<>());
      return answers.get(answers.size() - 1);
    }
  }
}
