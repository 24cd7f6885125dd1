package milena.streams;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.utils.Utils;

/**
 * Forwards a loopback port to a broker without TLS, as a NAT does. It notes the requests, and can
 * make the broker look older.
 */
final class Relay implements AutoCloseable {
  private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final Set<Socket> clients = ConcurrentHashMap.newKeySet();
  private final Set<ApiKeys> requested = ConcurrentHashMap.newKeySet();
  private final Map<String, Consumer<FetchRequestData>> fetchHooks = new ConcurrentHashMap<>();
  private final int brokerPort;
  private volatile Map<ApiKeys, Integer> latestVersions = Map.of();

  Relay(int brokerPort) throws IOException {
    this.brokerPort = brokerPort;
    start(this::accept);
  }

  String address() {
    return "127.0.0.1:" + server.getLocalPort();
  }

  int connections() {
    return clients.size();
  }

  /** The APIs of all requests so far; may be cleared. */
  Set<ApiKeys> requested() {
    return requested;
  }

  /** Announces no later versions than these on new connections. */
  void announce(Map<ApiKeys, Integer> latest) {
    latestVersions = latest;
  }

  /** Shows a client's Fetch requests to a hook, which may change them. */
  void onFetch(String clientId, Consumer<FetchRequestData> hook) {
    fetchHooks.put(clientId, hook);
  }

  private interface Loop {
    void run() throws IOException;
  }

  private static void start(Loop loop) {
    Thread thread =
        new Thread(
            () -> {
              try {
                loop.run();
              } catch (IOException e) {
                // A socket was closed, which is how every loop ends.
              }
            },
            "relay");
    thread.setDaemon(true);
    thread.start();
  }

  private void accept() throws IOException {
    while (true) {
      Socket client = server.accept();
      clients.add(client);
      start(() -> serve(client));
    }
  }

  private void serve(Socket client) throws IOException {
    Map<Integer, Short> versionRequests = new ConcurrentHashMap<>();
    try (client;
        Socket broker = new Socket(InetAddress.getLoopbackAddress(), brokerPort)) {
      start(() -> forward(broker, client, response -> aged(response, versionRequests)));
      forward(
          client,
          broker,
          request -> {
            RequestHeader header = RequestHeader.parse(ByteBuffer.wrap(request));
            requested.add(header.apiKey());
            if (header.apiKey() == ApiKeys.API_VERSIONS) {
              versionRequests.put(header.correlationId(), header.apiVersion());
            }
            return header.apiKey() == ApiKeys.FETCH ? hooked(request) : request;
          });
    } finally {
      clients.remove(client);
    }
  }

  private static void forward(Socket from, Socket to, UnaryOperator<byte[]> change)
      throws IOException {
    try (to) {
      to.setTcpNoDelay(true);
      DataInputStream in = new DataInputStream(from.getInputStream());
      DataOutputStream out = new DataOutputStream(to.getOutputStream());
      while (true) {
        byte[] frame = new byte[in.readInt()];
        in.readFully(frame);
        frame = change.apply(frame);
        out.write(ByteBuffer.allocate(4 + frame.length).putInt(frame.length).put(frame).array());
      }
    }
  }

  private byte[] hooked(byte[] request) {
    ByteBuffer bytes = ByteBuffer.wrap(request);
    RequestHeader header = RequestHeader.parse(bytes);
    var fetch = new FetchRequestData(new ByteBufferAccessor(bytes), header.apiVersion());
    fetchHooks.getOrDefault(header.clientId(), unchanged -> {}).accept(fetch);
    return Utils.toArray(
        RequestUtils.serialize(header.data(), header.headerVersion(), fetch, header.apiVersion()));
  }

  private byte[] aged(byte[] response, Map<Integer, Short> versionRequests) {
    ByteBuffer bytes = ByteBuffer.wrap(response);
    int correlationId = bytes.getInt();
    Short version = versionRequests.remove(correlationId);
    if (version == null || latestVersions.isEmpty()) {
      return response;
    }
    ApiVersionsResponseData data =
        new ApiVersionsResponseData(new ByteBufferAccessor(bytes), version);
    latestVersions.forEach(
        (api, latest) -> data.apiKeys().find(api.id).setMaxVersion(latest.shortValue()));
    ByteBuffer body = MessageUtil.toByteBufferAccessor(data, version).buffer();
    return ByteBuffer.allocate(4 + body.remaining()).putInt(correlationId).put(body).array();
  }

  @Override
  public void close() throws IOException {
    server.close();
    for (Socket client : clients) {
      client.close();
    }
  }
}
