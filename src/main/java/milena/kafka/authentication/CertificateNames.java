package milena.kafka.authentication;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import milena.broker.logging.RateLimitedLog;
import milena.common.ClientText;
import milena.common.config.SubjectRules;
import milena.metadata.ImageSource;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;
import org.slf4j.LoggerFactory;

/**
 * Names a client by its certificate's subject and the {@link SubjectRules}. Kafka 4.4 and Milena
 * 0.7 give some subjects another name, for which ACLs may have been written. Such a client must not
 * escape their denials.
 */
final class CertificateNames extends SslPrincipalMapper {
  private static final RateLimitedLog LOG =
      new RateLimitedLog(LoggerFactory.getLogger(CertificateNames.class));

  private final SslPrincipalMapper rules;
  private final CompletableFuture<ImageSource> images;

  CertificateNames(String rules, CompletableFuture<ImageSource> images) {
    super(rules);
    this.rules = SubjectRules.mapper(rules);
    this.images = images;
  }

  @Override
  public String getName(String subject) throws IOException {
    String name = rules.getName(subject);
    String former = super.getName(subject);
    if (!name.equals(former)) {
      boolean isDenied = hasDenial(former);
      LOG.warn(
          "{}ssl.principal.mapping.rules names the certificate {} as {}, but Kafka 4.4 and Milena 0.7 name it {}. Move its ACLs and quotas to the new name, and enclose the rule's pattern in ^ and $.",
          isDenied ? "Rejected a client that would escape a DENY ACL: " : "",
          ClientText.escaped(subject),
          ClientText.escaped(name),
          ClientText.escaped(former));
      if (isDenied) {
        throw new IOException("a DENY ACL has the former name of this certificate");
      }
    }
    return name;
  }

  /** Nodes connect to each other before the metadata is known. */
  private boolean hasDenial(String user) {
    ImageSource source = images.getNow(null);
    var denials =
        new AccessControlEntryFilter(
            KafkaPrincipal.USER_TYPE + ":" + user, null, AclOperation.ANY, AclPermissionType.DENY);
    return source != null
        && !source
            .current()
            .security()
            .acls()
            .find(new AclBindingFilter(ResourcePatternFilter.ANY, denials))
            .isEmpty();
  }
}
