package milena.upgrade;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorRefResolver;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import akka.serialization.Serializer;
import akka.serialization.Serializers;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import milena.common.CborSerializable;
import milena.common.TopicIdPartition;
import milena.metadata.BalancerState;
import milena.metadata.BalancerState.Move;
import milena.metadata.ClusterImage;
import milena.metadata.MetadataEvent;
import milena.metadata.format.EventCodec;
import milena.metadata.placement.MoveGoal;
import org.apache.kafka.common.Uuid;
import org.junit.Test;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.scalatestplus.junit.JUnitSuite;

/**
 * This release reads the commits that earlier ones stored, and exchanges messages with the last
 * release. The files have one commit a line, or one message behind its name.
 */
public class ReleasedFormatsTest extends JUnitSuite {
  private static final String LAST_RELEASE = "0.7";
  private static final int RELEASED_SERIALIZER = 33;

  /** The releases that brought new events. 0.2-pre is a development build. */
  private static final List<String> WITH_EVENTS = List.of("0.1", "0.2-pre", "0.3");

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final CBORMapper CBOR = new CBORMapper();

  private static List<String> lines(String release, String file) throws IOException {
    try (InputStream in =
        ReleasedFormatsTest.class.getResourceAsStream(release + "/" + file + ".txt")) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    }
  }

  @Test
  public void theEventsOfEachReleaseAreRead() throws IOException {
    for (String release : WITH_EVENTS) {
      for (String commit : lines(release, "events")) {
        ByteBuffer stored = ByteBuffer.wrap(Base64.getDecoder().decode(commit));
        List<MetadataEvent> events = EventCodec.decode(stored);
        assertFalse(release, stored.hasRemaining());
        assertEquals(
            release, events, EventCodec.decode(ByteBuffer.wrap(EventCodec.encode(events))));
      }
    }
  }

  /** The file has one commit, with every kind of entry that the balancer stores. */
  @Test
  public void theBalancerStateOfRelease05IsRead() throws IOException {
    byte[] commit = Base64.getDecoder().decode(lines("0.5", "balancer").get(0));
    ClusterImage image = ClusterImage.EMPTY.applyAll(EventCodec.decode(ByteBuffer.wrap(commit)));

    Uuid topic = new Uuid(1, 2);
    Map<TopicIdPartition, Move> moves = new HashMap<>();
    for (String goal :
        List.of("REPLICATION", "RACKS", "DISK", "BYTES", "REPLICAS", "TOPIC", "LEADERS")) {
      moves.put(
          new TopicIdPartition(topic, moves.size()),
          new Move(MoveGoal.valueOf(goal), List.of(3, 1)));
    }
    assertEquals(
        new BalancerState(
            true,
            HashTreePSet.from(List.of(4, 5)),
            1_000,
            HashTreePMap.singleton(topic, 2),
            HashTreePMap.singleton(topic, 2_000L),
            HashTreePMap.from(moves)),
        BalancerState.of(image));
  }

  /** This release reads each message, and still sends all that the last one looks for. */
  @Test
  public void messagesKeepTheirNamesAndFields() throws IOException {
    Config all = ConfigFactory.load();
    ActorTestKit kit =
        ActorTestKit.create(
            "released",
            ConfigFactory.parseString("akka.actor.provider = local")
                .withFallback(all.getConfig("milena").withOnlyPath("akka"))
                .withFallback(all)
                .resolve());
    try {
      Serialization serialization = SerializationExtension.get(kit.system());
      Serializer serializer = serialization.serializerFor(CborSerializable.class);
      assertEquals(RELEASED_SERIALIZER, serializer.identifier());
      String ref =
          ActorRefResolver.get(kit.system())
              .toSerializationFormat(kit.createTestProbe(Object.class).ref());
      for (String line : lines(LAST_RELEASE, "messages")) {
        int space = line.indexOf(' ');
        JsonNode sent = JSON.readTree(line.substring(space + 1).replace("\"ref\"", quoted(ref)));
        Object message =
            serialization
                .deserialize(
                    CBOR.writeValueAsBytes(sent), serializer.identifier(), line.substring(0, space))
                .get();
        assertEquals(line.substring(0, space), Serializers.manifestFor(serializer, message));
        // Bytes become text, as in the file.
        JsonNode now = CBOR.readTree(serialization.serialize(message).get());
        assertHasAll(line, sent, JSON.readTree(JSON.writeValueAsString(now)));
      }
    } finally {
      kit.shutdownTestKit();
    }
  }

  private static String quoted(String text) {
    return '"' + text + '"';
  }

  private static void assertHasAll(String message, JsonNode sent, JsonNode now) {
    assertFalse(message, now == null);
    if (sent.isObject()) {
      for (Map.Entry<String, JsonNode> field : sent.properties()) {
        assertHasAll(message, field.getValue(), now.get(field.getKey()));
      }
    } else if (sent.isArray()) {
      assertEquals(message, sent.size(), now.size());
      for (int i = 0; i < sent.size(); i++) {
        assertHasAll(message, sent.get(i), now.get(i));
      }
    } else {
      assertEquals(message, sent, now);
    }
  }
}
