package milena.cli.client.records;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import milena.record.tools.RecordFilter;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.utils.Utils;

/** Presents a consumer's record to a filter, and decodes only the parts that the filter reads. */
record ConsumedRecord(ConsumerRecord<byte[], byte[]> stored, RecordFormat.Decoder decoder)
    implements RecordFilter.Candidate {
  @Override
  public ByteBuffer keyBytes() {
    return decoded(true, stored.key());
  }

  @Override
  public boolean isKeyDecoded() {
    return decoder.toJson(stored, true).isPresent();
  }

  @Override
  public ByteBuffer valueBytes() {
    return decoded(false, stored.value());
  }

  @Override
  public boolean isValueDecoded() {
    return decoder.toJson(stored, false).isPresent();
  }

  @Override
  public Header[] headers() {
    return stored.headers().toArray();
  }

  private ByteBuffer decoded(boolean isKey, byte[] otherwise) {
    return decoder
        .toJson(stored, isKey)
        .map(StandardCharsets.UTF_8::encode)
        .orElse(Utils.wrapNullable(otherwise));
  }
}
