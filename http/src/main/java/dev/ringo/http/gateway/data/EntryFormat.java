package dev.ringo.http.gateway.data;

import akka.util.ByteString;
import dev.ringo.client.ScanResult.Entry;
import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.http.exchange.Replies;
import dev.ringo.http.gateway.data.ValueWriter.Item;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** The formats of entries and of the metadata records between them. */
enum EntryFormat {
  LINES,
  /** Ringo's on-disk format. Metadata is an entry that readers skip. */
  FRAMES;

  private static final ByteString FRAME_END = ByteString.fromArrayUnsafe(Frame.afterValue());

  Item itemOf(Entry entry) {
    if (this == FRAMES) {
      return new Item(ByteString.fromArrayUnsafe(entry.beforeValue()), entry.value(), FRAME_END);
    }
    Map<String, Object> line = Replies.keyOf(entry.key());
    line.put("id", entry.value().entry().toString());
    line.put("time", entry.value().entry().seconds());
    line.put("size", entry.value().length());
    String after = "\",\"next\":\"" + entry.next() + "\"}\n";
    return new Item(Replies.withValue(line), entry.value(), ByteString.fromString(after));
  }

  ByteString encodeMetadata(Map<String, Object> fields) {
    if (this != FRAMES) {
      return Replies.line(fields);
    }
    byte[] key = "ringo-position".getBytes(StandardCharsets.US_ASCII);
    byte[] value = Replies.jsonOf(fields).toArrayUnsafe();
    return ByteString.fromArrayUnsafe(Frame.encode(new EntryId(0), Frame.SKIP, key, value));
  }
}
