package milena.bench.load;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Scanner;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * This program measures the time until a port responds, and until a new topic acknowledges a record
 * (acks=all). It answers each line {@code SERVERS BEGAN PID} of its input, with the nodes' start in
 * milliseconds since 1970 and the first node's process.
 */
public final class StartupTime {
  private StartupTime() {}

  public static void main(String[] args) throws Exception {
    Scanner input = new Scanner(System.in);
    while (input.hasNextLine()) {
      String[] words = input.nextLine().split(" ");
      measure(words[0], Long.parseLong(words[1]), Long.parseLong(words[2]));
    }
  }

  private static void measure(String servers, long began, long pid) throws Exception {
    String[] nodes = servers.split(",");
    awaitPort(nodes[0].split(":"), pid);
    long port = System.currentTimeMillis() - began;
    long acknowledged;
    try (Admin admin = Admin.create(ClientLatency.config(servers));
        KafkaProducer<byte[], byte[]> producer =
            ClientLatency.producer(servers, "acks", "all", "linger.ms", 0)) {
      // Or the nodes that are up first would lead more partitions than the others.
      while (nodes.length > 1 && admin.describeCluster().nodes().get().size() < nodes.length) {
        Thread.sleep(20);
      }
      String topic = "first-" + began;
      ClientLatency.createUntilDone(admin, topic, 1);
      producer.send(new ProducerRecord<>(topic, new byte[100])).get();
      acknowledged = System.currentTimeMillis() - began;
    }
    System.out.printf("\"port_ms\":%d,\"first_ack_ms\":%d%n", port, acknowledged);
  }

  private static void awaitPort(String[] address, long pid) throws InterruptedException {
    while (ProcessHandle.of(pid).isPresent()) {
      try (Socket socket = new Socket()) {
        socket.connect(new InetSocketAddress(address[0], Integer.parseInt(address[1])), 100);
        return;
      } catch (IOException notYet) {
        Thread.sleep(5);
      }
    }
    throw new IllegalStateException("The node has ended while it started");
  }
}
