// Writes and reads a record in each format with KafkaJS's registry client. Usage: kafkajs.mjs URL
import { SchemaRegistry } from '@kafkajs/confluent-schema-registry';

const host = process.argv[2];
const schemas = {
  AVRO: '{"type": "record", "name": "Order", "namespace": "shop", "fields": [{"name": "item", "type": "string"}]}',
  JSON: '{"type": "object", "properties": {"item": {"type": "string"}}}',
  PROTOBUF: 'syntax = "proto3"; package shop; message Order { string item = 1; }',
};
for (const [type, schema] of Object.entries(schemas)) {
  const writer = new SchemaRegistry({ host });
  const { id } = await writer.register({ type, schema }, { subject: `kafkajs-${type}` });
  const value = await writer.encode(id, { item: 'thé vert' });
  console.log(JSON.stringify(await new SchemaRegistry({ host }).decode(value)));
}
