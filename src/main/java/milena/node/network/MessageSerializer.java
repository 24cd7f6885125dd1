package milena.node.network;

import akka.actor.ExtendedActorSystem;
import akka.serialization.SerializerWithStringManifest;
import akka.serialization.jackson.JacksonCborSerializer;
import java.io.IOException;
import java.io.InputStream;
import java.io.NotSerializableException;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;

/**
 * Sends each message between nodes under its name in {@code milena/messages.properties}, so that
 * its class can move. Akka's serializer, which encodes the fields, would send the name of the
 * class. The table is text, so a start loads no message's class.
 */
public final class MessageSerializer extends SerializerWithStringManifest {
  private final JacksonCborSerializer cbor;
  private final Map<String, String> classByName = new HashMap<>();
  private final Map<String, String> nameByClass = new HashMap<>();

  /** Called by Akka. */
  public MessageSerializer(ExtendedActorSystem system, String bindingName) throws IOException {
    cbor = new JacksonCborSerializer(system, bindingName);
    Properties table = new Properties();
    try (InputStream in = getClass().getResourceAsStream("/milena/messages.properties")) {
      table.load(in);
    }
    for (String name : table.stringPropertyNames()) {
      classByName.put(name, table.getProperty(name));
      nameByClass.put(table.getProperty(name), name);
    }
  }

  @Override
  public int identifier() {
    return cbor.identifier();
  }

  @Override
  public String manifest(Object message) {
    String name = nameByClass.get(message.getClass().getName());
    if (name == null) {
      throw new IllegalArgumentException(
          "Add " + message.getClass().getName() + " to milena/messages.properties");
    }
    return name;
  }

  @Override
  public byte[] toBinary(Object message) {
    return cbor.toBinary(message);
  }

  /** Akka logs an unknown message, such as one of the next release, and drops it. */
  @Override
  public Object fromBinary(byte[] bytes, String name) throws NotSerializableException {
    String type = classByName.get(name);
    if (type == null) {
      throw new NotSerializableException("Unknown message " + name);
    }
    return cbor.fromBinary(bytes, type);
  }
}
