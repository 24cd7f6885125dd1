// Runs Confluent's JavaScript serializers. Usage: serializers.mjs URL write|read
// write prints one JSON line per record; read decodes such lines from standard input.
import { readFileSync } from 'node:fs';
import { create, createFileRegistry, fromJson } from '@bufbuild/protobuf';
import { FileDescriptorProtoSchema } from '@bufbuild/protobuf/wkt';
import confluent from '@confluentinc/schemaregistry';

const HEADER = '__value_schema_id';
const ORDER = { item: 'thé vert' };
const { VALUE } = confluent.SerdeType;
const [url, mode] = process.argv.slice(2);
const client = new confluent.SchemaRegistryClient({ baseURLs: [url] });

async function write() {
  const file = fromJson(FileDescriptorProtoSchema, {
    name: 'shop/order.proto',
    package: 'shop',
    syntax: 'proto3',
    messageType: [{ name: 'Order', field: [{ name: 'item', number: 1, label: 'LABEL_OPTIONAL', type: 'TYPE_STRING' }] }],
  });
  const Order = createFileRegistry(file, () => undefined).getMessage('shop.Order');
  for (const schemaIdSerializer of [confluent.PrefixSchemaIdSerializer, confluent.HeaderSchemaIdSerializer]) {
    const conf = { autoRegisterSchemas: true, schemaIdSerializer };
    const protobuf = new confluent.ProtobufSerializer(client, VALUE, conf);
    protobuf.registry.add(Order);
    for (const [topic, serializer, order] of [
      ['avro', new confluent.AvroSerializer(client, VALUE, conf), ORDER],
      ['json', new confluent.JsonSerializer(client, VALUE, conf), ORDER],
      ['protobuf', protobuf, create(Order, ORDER)],
    ]) {
      const headers = {};
      // The schemas that this client infers aren't compatible with Python's, so they get other subjects.
      const value = await serializer.serialize(`js-${topic}`, order, headers);
      console.log(JSON.stringify({ topic, value: value.toString('hex'), header: headers[HEADER]?.toString('hex') ?? '' }));
    }
  }
}

async function read() {
  const deserializers = {
    avro: new confluent.AvroDeserializer(client, VALUE, {}),
    json: new confluent.JsonDeserializer(client, VALUE, {}),
    protobuf: new confluent.ProtobufDeserializer(client, VALUE, {}),
  };
  for (const line of readFileSync(0, 'utf8').trim().split('\n')) {
    const { topic, value, header } = JSON.parse(line);
    const headers = header ? { [HEADER]: Buffer.from(header, 'hex') } : {};
    const { item } = await deserializers[topic].deserialize(topic, Buffer.from(value, 'hex'), headers);
    console.log(JSON.stringify({ item }));
  }
}

await { write, read }[mode]();
