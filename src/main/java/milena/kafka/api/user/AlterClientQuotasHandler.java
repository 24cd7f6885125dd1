package milena.kafka.api.user;

import io.netty.util.NetUtil;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import milena.broker.controller.SecurityCommands.AlterQuotas;
import milena.broker.controller.SecurityCommands.Altered;
import milena.common.Outcome;
import milena.kafka.api.ApiHandler;
import milena.kafka.api.ControllerClient;
import milena.kafka.api.RequestContext;
import milena.metadata.decision.SecurityDecisions.QuotaChange;
import milena.quota.QuotaType;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntityData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntryData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/**
 * Handles AlterClientQuotas, which sets and removes limits. An invalid entry doesn't affect the
 * others.
 */
record AlterClientQuotasHandler(ControllerClient controller)
    implements ApiHandler<AlterClientQuotasRequestData> {

  @Override
  public CompletionStage<AlterClientQuotasResponseData> handle(
      RequestContext context, AlterClientQuotasRequestData request) {
    AlterClientQuotasResponseData response = new AlterClientQuotasResponseData();
    List<QuotaChange> valid = new ArrayList<>();
    List<EntryData> changed = new ArrayList<>();
    for (EntryData entry : request.entries()) {
      try {
        valid.add(change(entry));
        changed.add(entry);
      } catch (InvalidRequestException e) {
        response.entries().add(result(entry, Outcome.of(Errors.INVALID_REQUEST, e.getMessage())));
      }
    }
    if (valid.isEmpty() || request.validateOnly()) {
      changed.forEach(entry -> response.entries().add(result(entry, Outcome.SUCCESS)));
      return CompletableFuture.completedFuture(response);
    }
    return controller
        .<Altered>ask(ControllerClient.TIMEOUT_MS, replyTo -> new AlterQuotas(valid, replyTo))
        .thenApply(
            reply -> {
              for (int i = 0; i < changed.size(); i++) {
                response.entries().add(result(changed.get(i), reply.outcome(i)));
              }
              return response;
            });
  }

  private static AlterClientQuotasResponseData.EntryData result(EntryData entry, Outcome outcome) {
    return new AlterClientQuotasResponseData.EntryData()
        .setErrorCode(outcome.errorCode())
        .setErrorMessage(outcome.message())
        .setEntity(
            entry.entity().stream()
                .map(
                    part ->
                        new AlterClientQuotasResponseData.EntityData()
                            .setEntityType(part.entityType())
                            .setEntityName(part.entityName()))
                .toList());
  }

  private static QuotaChange change(EntryData entry) {
    Map<String, String> entity = entity(entry.entity());
    boolean ofAddresses = entity.containsKey(ClientQuotaEntity.IP);
    Map<String, Double> limits = new HashMap<>();
    Set<String> removed = new HashSet<>();
    for (OpData op : entry.ops()) {
      if (limits.containsKey(op.key()) || removed.contains(op.key())) {
        throw new InvalidRequestException(op.key() + " is given twice.");
      } else if (op.remove()) {
        removed.add(op.key());
      } else {
        limits.put(op.key(), op.value());
      }
    }
    limits.forEach((key, value) -> check(key, value, ofAddresses));
    return new QuotaChange(entity, limits, removed);
  }

  private static void check(String key, double value, boolean ofAddresses) {
    QuotaType type =
        QuotaType.find(key, ofAddresses)
            .orElseThrow(
                () -> new InvalidRequestException("This entity has no such quota: " + key + "."));
    Optional<String> problem = type.problem(value);
    if (problem.isPresent()) {
      throw new InvalidRequestException(problem.get());
    }
  }

  /** The names by type; null is the default of a type. */
  private static Map<String, String> entity(List<EntityData> parts) {
    Map<String, String> entity = new HashMap<>();
    for (EntityData part : parts) {
      String type = part.entityType();
      String name = part.entityName();
      if (!ClientQuotaEntity.isValidEntityType(type)) {
        throw new InvalidRequestException("Only user, client-id and ip have quotas, not " + type);
      } else if (entity.containsKey(type)) {
        throw new InvalidRequestException(type + " is given twice.");
      } else if ("".equals(name)) {
        throw new InvalidRequestException("The name of the " + type + " is empty.");
      } else if (type.equals(ClientQuotaEntity.IP) && name != null && !isAddress(name)) {
        throw new InvalidRequestException(name + " is not an IP address.");
      }
      entity.put(type, name);
    }
    if (entity.isEmpty()) {
      throw new InvalidRequestException("The entry names no user, client-id or ip.");
    } else if (entity.containsKey(ClientQuotaEntity.IP) && entity.size() > 1) {
      throw new InvalidRequestException("An ip can't be combined with a user or client-id.");
    }
    return entity;
  }

  private static boolean isAddress(String text) {
    return NetUtil.isValidIpV4Address(text) || NetUtil.isValidIpV6Address(text);
  }
}
