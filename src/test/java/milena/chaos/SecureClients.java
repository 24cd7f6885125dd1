package milena.chaos;

import java.io.IOException;
import java.util.Random;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;

/** The workloads that use the {@link SecuritySetup}. */
record SecureClients(SchemaChanges schemas, ShareClients shareGroup) {
  static SecureClients start(
      SecuritySetup security, Admin admin, History history, long seed, Consumer<String> diary)
      throws Exception {
    security.createUser(admin);
    SchemaChanges schemas = new SchemaChanges(security, history, new Random(seed), diary);
    schemas.requireIntegers(ShareClients.TOPIC);
    schemas.start();
    ShareClients shareGroup = new ShareClients(security.clientSettings(), history);
    shareGroup.start(admin, new Random(seed));
    return new SecureClients(schemas, shareGroup);
  }

  void finish(int seconds) throws IOException, InterruptedException {
    schemas.end();
    schemas.check();
    shareGroup.finish(seconds);
  }
}
