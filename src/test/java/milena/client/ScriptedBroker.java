package milena.client;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import milena.common.Keyed;
import milena.common.threads.Threads;
import org.apache.kafka.common.message.ApiMessageType.ListenerType;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;

/**
 * A broker that echoes DescribeGroups, holds JoinGroup back, and responds to Heartbeat with a wrong
 * correlation id.
 */
final class ScriptedBroker {
  static final int ID = 1;
  static final String HOST = "127.0.0.1";

  private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getByName(HOST));
  private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();
  private final CompletableFuture<ApiMessage> held = new CompletableFuture<>();
  private final CompletableFuture<Void> holding = new CompletableFuture<>();

  private final Thread acceptor;

  ScriptedBroker() throws IOException {
    acceptor = Threads.start("scripted-broker", this::accept);
  }

  int port() {
    return server.getLocalPort();
  }

  void awaitHeldRequest() throws Exception {
    holding.get();
  }

  void release() {
    held.complete(new JoinGroupResponseData().setMemberId("released"));
  }

  CompletableFuture<ApiMessage> handle(ApiMessage request) {
    ApiMessage response = ApiKeys.forId(request.apiKey()).messageType.newResponse();
    if (response instanceof JoinGroupResponseData) {
      holding.complete(null);
      return held;
    } else if (response instanceof ApiVersionsResponseData versions) {
      versions.setApiKeys(ApiVersionsResponse.filterApis(ListenerType.BROKER, false, false));
    } else if (response instanceof MetadataResponseData metadata) {
      Keyed.add(
          metadata.brokers(),
          new MetadataResponseBroker().setNodeId(ID).setHost(HOST).setPort(port()));
    } else if (response instanceof DescribeGroupsResponseData described) {
      described
          .groups()
          .add(
              new DescribedGroup()
                  .setGroupId(((DescribeGroupsRequestData) request).groups().get(0)));
    }
    return CompletableFuture.completedFuture(response);
  }

  private void accept() {
    try {
      while (true) {
        Socket socket = server.accept();
        sockets.add(socket);
        Threads.start("scripted-connection", () -> serve(socket));
      }
    } catch (IOException closed) {
      // The test has stopped the broker.
    }
  }

  private void serve(Socket socket) {
    try (socket) {
      socket.setTcpNoDelay(true);
      DataInputStream in = new DataInputStream(socket.getInputStream());
      while (true) {
        ByteBuffer bytes = ByteBuffer.wrap(in.readNBytes(in.readInt()));
        RequestHeader header = RequestHeader.parse(bytes);
        ApiMessage request = header.apiKey().messageType.newRequest();
        request.read(new ByteBufferAccessor(bytes), header.apiVersion());
        ResponseHeader reply = header.toResponseHeader();
        if (header.apiKey() == ApiKeys.HEARTBEAT) {
          reply.data().setCorrelationId(header.correlationId() + 1);
        }
        ByteBuffer body =
            RequestUtils.serialize(
                reply.data(), reply.headerVersion(), handle(request).join(), header.apiVersion());
        ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + body.remaining());
        socket.getOutputStream().write(frame.putInt(body.remaining()).put(body).array());
      }
    } catch (IOException closed) {
      // One side has closed the connection.
    }
  }

  void stop() throws IOException, InterruptedException {
    server.close();
    acceptor.join();
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
