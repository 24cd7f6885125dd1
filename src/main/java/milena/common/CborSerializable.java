package milena.common;

/**
 * Marks messages that may travel to other nodes, serialized as CBOR. Akka's configuration binds
 * this interface to the serializer; messages without it stay on their node. Each message needs a
 * name in {@code milena/messages.properties}.
 */
public interface CborSerializable {}
