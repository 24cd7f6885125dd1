package milena.kafka.api;

import java.net.InetAddress;
import java.util.Optional;
import milena.access.Requester;
import milena.quota.RequestQuota;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * Holds the header, connection and quota of a request.
 *
 * @param requester the connection's when the request started
 * @param clientId null if the client sent none
 * @param receivedNanos {@code System.nanoTime()} when the request had arrived completely
 * @param body to be retained while the request's buffers are used after the response
 * @param quota the sender's quotas on this broker
 */
public record RequestContext(
    Connection connection,
    Requester requester,
    ApiKeys api,
    short apiVersion,
    int correlationId,
    String clientId,
    long receivedNanos,
    RequestBody body,
    RequestQuota quota)
    implements AuthorizableRequestContext {

  /** The next request of a connection, without quotas. */
  public RequestContext(
      Connection connection,
      ApiKeys api,
      short apiVersion,
      int correlationId,
      String clientId,
      long receivedNanos,
      RequestBody body) {
    this(
        connection,
        connection.requester(),
        api,
        apiVersion,
        correlationId,
        clientId,
        receivedNanos,
        body,
        RequestQuota.NONE);
  }

  /** Converts this context to the class that Kafka's broker passes to plugins, which cast to it. */
  public AuthorizableRequestContext forPlugins() {
    return new org.apache.kafka.common.requests.RequestContext(
        new RequestHeader(api, apiVersion, clientId == null ? "" : clientId, correlationId),
        connection.id(),
        clientAddress(),
        Optional.of(connection.clientPort()),
        principal(),
        new ListenerName(listenerName()),
        securityProtocol(),
        new ClientInformation(connection.clientSoftwareName(), connection.clientSoftwareVersion()),
        false);
  }

  /** Builds kafka-clients' error response for a request that has failed as a whole. */
  public ApiMessage errorResponse(ApiMessage request, Errors error) {
    return AbstractRequest.parseRequest(
            api, apiVersion, MessageUtil.toByteBufferAccessor(request, apiVersion))
        .request
        .getErrorResponse(error.exception())
        .data();
  }

  /** The listener that the client used, which decides the endpoints in responses. */
  @Override
  public String listenerName() {
    return connection.listenerName();
  }

  @Override
  public InetAddress clientAddress() {
    return requester.address();
  }

  @Override
  public KafkaPrincipal principal() {
    return requester.principal();
  }

  @Override
  public SecurityProtocol securityProtocol() {
    return requester.protocol();
  }

  @Override
  public int requestType() {
    return api.id;
  }

  @Override
  public int requestVersion() {
    return apiVersion;
  }
}
