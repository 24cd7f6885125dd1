package milena.schemas.core.format;

/** The schema formats, with the names and in the order that the REST API uses. */
public enum SchemaType {
  JSON,
  PROTOBUF,
  AVRO
}
