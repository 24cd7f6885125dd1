"""Runs Confluent's Python serializers. Usage: serializers.py URL write|read|descriptor

write prints one JSON line per record; read decodes such lines from standard input.
"""
import json
import sys

from confluent_kafka.schema_registry import (
    SchemaRegistryClient, header_schema_id_serializer, prefix_schema_id_serializer)
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory, text_format
from google.type import money_pb2

HEADER = "__value_schema_id"
ORDER = {"item": "thé vert"}
AVRO = '{"type": "record", "name": "Order", "fields": [{"name": "item", "type": "string"}]}'
JSON = '{"title": "Order", "type": "object", "properties": {"item": {"type": "string"}}}'
ORDER_FILE = """
name: "shop/order.proto" package: "shop" syntax: "proto3"
message_type { name: "Order" field { name: "item" number: 1 label: LABEL_OPTIONAL type: TYPE_STRING } }
"""
BILL_FILE = """
name: "shop/bill.proto" package: "shop" syntax: "proto3"
dependency: ["shop/order.proto", "google/type/money.proto"]
options { java_package: "com.example.shop" }
message_type {
  name: "Bill"
  field { name: "order" number: 1 label: LABEL_OPTIONAL type: TYPE_MESSAGE type_name: ".shop.Order" }
  field { name: "total" number: 2 label: LABEL_OPTIONAL type: TYPE_MESSAGE type_name: ".google.type.Money" }
  field { name: "taxes" number: 3 label: LABEL_REPEATED type: TYPE_MESSAGE type_name: ".shop.Bill.TaxesEntry" }
  field { name: "card" number: 4 label: LABEL_OPTIONAL type: TYPE_STRING oneof_index: 0 }
  field { name: "cash" number: 5 label: LABEL_OPTIONAL type: TYPE_BOOL oneof_index: 0 }
  field { name: "note" number: 6 label: LABEL_OPTIONAL type: TYPE_STRING oneof_index: 1 proto3_optional: true }
  nested_type {
    name: "TaxesEntry" options { map_entry: true }
    field { name: "key" number: 1 label: LABEL_OPTIONAL type: TYPE_STRING }
    field { name: "value" number: 2 label: LABEL_OPTIONAL type: TYPE_INT32 }
  }
  oneof_decl { name: "payment" }
  oneof_decl { name: "_note" }
}
"""


def message_class(file, name):
    """Builds the class that protoc would generate."""
    descriptor = text_format.Parse(file, descriptor_pb2.FileDescriptorProto())
    added = descriptor_pool.Default().AddSerializedFile(descriptor.SerializeToString())
    return message_factory.GetMessageClass(added.message_types_by_name[name])


Order = message_class(ORDER_FILE, "Order")
client = SchemaRegistryClient({"url": sys.argv[1]})


def write():
    for framing in prefix_schema_id_serializer, header_schema_id_serializer:
        conf = {"schema.id.serializer": framing}
        for topic, serialize, order in [
            ("avro", AvroSerializer(client, AVRO, conf=conf), ORDER),
            ("json", JSONSerializer(JSON, client, conf=conf), ORDER),
            ("protobuf", ProtobufSerializer(Order, client, conf), Order(**ORDER)),
        ]:
            headers = {}
            value = serialize(order, SerializationContext(topic, MessageField.VALUE, headers))
            print(json.dumps({"topic": topic, "value": value.hex(), "header": headers.get(HEADER, b"").hex()}))


def read():
    protobuf = ProtobufDeserializer(Order, schema_registry_client=client)
    deserializers = {
        "avro": AvroDeserializer(client),
        "json": JSONDeserializer(None, schema_registry_client=client),
        "protobuf": lambda value, context: json_format.MessageToDict(protobuf(value, context)),
    }
    for record in map(json.loads, sys.stdin):
        headers = {HEADER: bytes.fromhex(record["header"])} if record["header"] else {}
        context = SerializationContext(record["topic"], MessageField.VALUE, headers)
        order = deserializers[record["topic"]](bytes.fromhex(record["value"]), context)
        print(json.dumps(order, ensure_ascii=False, separators=(",", ":")))


def descriptor():
    """Writes a record whose schema is registered as text, and must be found by its descriptor."""
    bill_class = message_class(BILL_FILE, "Bill")
    bill = bill_class(order=ORDER, total=money_pb2.Money(currency_code="EUR"), taxes={"vat": 7}, cash=True, note="")
    serialize = ProtobufSerializer(bill_class, client, {"auto.register.schemas": False})
    context = SerializationContext("bills", MessageField.VALUE)
    value = serialize(bill, context)
    uncached = SchemaRegistryClient({"url": sys.argv[1]})
    assert ProtobufDeserializer(bill_class, schema_registry_client=uncached)(value, context) == bill
    print(int.from_bytes(value[1:5], "big"))


{"write": write, "read": read, "descriptor": descriptor}[sys.argv[2]]()
