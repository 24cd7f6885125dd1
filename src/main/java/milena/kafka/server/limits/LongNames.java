package milena.kafka.server.limits;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.Locale;
import java.util.Set;
import milena.common.ClientText;
import milena.kafka.api.ApiSpec;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Message;

/**
 * Rejects requests of any API with a name that is longer than {@link ClientText#NAME_CHARS_MAX}.
 * Earlier releases have stored longer names, so requests may still read and delete by them.
 */
public final class LongNames {
  /** A member's id is its client's or its instance's, with a dash and a UUID. */
  private static final int MEMBER_ID_CHARS_MAX = ClientText.NAME_CHARS_MAX + 37;

  private static final byte DELETE_SETTING = 1;

  /** The fields of requests that are no names. The protocol limits them to 32,767 bytes. */
  private static final Set<String> VALUES =
      Set.of(
          "value",
          "committedMetadata",
          "reason",
          "subscribedTopicRegex",
          "sourceTopicRegex",
          "transactionalIdPattern");

  private LongNames() {}

  /**
   * Checks a request that has a long text. It is slow, since the generated messages have no common
   * way to their fields.
   *
   * @throws ApiException for the first name that is too long
   */
  public static void check(ApiSpec api, ApiMessage request) {
    if (api.names() != ApiSpec.Names.BY_HANDLER) {
      checkFields(request, api.names() == ApiSpec.Names.LOOKED_UP);
    }
  }

  private static void checkFields(Message part, boolean mayBeStored) {
    boolean isOld = mayBeStored || onlyDeletes(part);
    for (Field field : part.getClass().getDeclaredFields()) {
      String name = field.getName();
      if (!Modifier.isStatic(field.getModifiers())
          && !Modifier.isPrivate(field.getModifiers())
          && !VALUES.contains(name)) {
        try {
          check(part, name, part.getClass().getMethod(name).invoke(part), isOld);
        } catch (ReflectiveOperationException e) {
          throw new IllegalStateException(e);
        }
      }
    }
  }

  private static void check(Message part, String field, Object value, boolean mayBeStored) {
    if (value instanceof Message inner) {
      checkFields(inner, mayBeStored);
    } else if (value instanceof Collection<?> list) {
      list.forEach(each -> check(part, field, each, mayBeStored));
    } else if (value instanceof String name
        && name.length()
            > (field.equals("memberId") ? MEMBER_ID_CHARS_MAX : ClientText.NAME_CHARS_MAX)) {
      Errors error = error(part, field);
      if (!mayBeStored || error == Errors.INVALID_TOPIC_EXCEPTION) {
        throw error.exception(
            "The request's %s has %d characters, but a name may have %d."
                .formatted(field, name.length(), ClientText.NAME_CHARS_MAX));
      }
    }
  }

  private static Errors error(Message part, String field) {
    String type = part.getClass().getSimpleName();
    if (field.equals("groupId")) {
      return Errors.INVALID_GROUP_ID;
    } else if (field.toLowerCase(Locale.ROOT).contains("topic")
        || field.equals("name") && type.contains("Topic") && !type.contains("Config")) {
      return Errors.INVALID_TOPIC_EXCEPTION;
    }
    return Errors.INVALID_REQUEST;
  }

  private static boolean onlyDeletes(Message part) {
    return part instanceof AlterUserScramCredentialsRequestData.ScramCredentialDeletion
        || part instanceof AlterClientQuotasRequestData.EntryData quotas
            && quotas.ops().stream().allMatch(op -> op.remove())
        || part instanceof AlterConfigsRequestData.AlterConfigsResource all
            && all.configs().isEmpty()
        || part instanceof IncrementalAlterConfigsRequestData.AlterConfigsResource some
            && some.configs().stream().allMatch(op -> op.configOperation() == DELETE_SETTING);
  }
}
