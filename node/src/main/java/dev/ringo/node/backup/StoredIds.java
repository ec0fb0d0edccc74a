package dev.ringo.node.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.ringo.format.Digests;
import dev.ringo.format.EntryId;
import dev.ringo.format.Metadata;
import dev.ringo.format.file.MetadataCodec;
import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.node.bulk.DomainPosition;
import dev.ringo.node.cli.Json;
import dev.ringo.node.cli.remote.GatewayClient;
import dev.ringo.node.cli.remote.Reply;
import dev.ringo.node.cli.remote.Retries;
import dev.ringo.objects.Attributes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The ids of the entries that a domain has in the cluster, and how far a salvaged log has followed
 * each key's history. An entry of a bucket counts under its origin. Kept on disk; not thread-safe.
 */
final class StoredIds implements AutoCloseable {

  /** Entries whose times are closer than this may have been written in either order. */
  private static final long MAX_SKEW_SECONDS = 60;

  private enum Field {
    ID,
    MOVED_ID,
    NEWEST,
    REACHED
  }

  private final MessageDigest digest = Digests.sha256();
  private final GatewayClient gateway;
  private final String path;
  private final FileHashMap map;
  private String cursor = DomainPosition.FIRST.cursor();
  private long log;

  StoredIds(GatewayClient gateway, String path, Path scratch) throws IOException {
    this.gateway = gateway;
    this.path = path;
    this.map = new FileHashMap(scratch);
  }

  /** Reads the entries since the last call, and passes on their keys. */
  void refresh(Consumer<byte[]> keys) throws IOException {
    Retries retries = new Retries();
    retries.retry(
        () ->
            gateway
                .get(path + "?raw&versions&skip-expired&from=" + cursor)
                .list(
                    "entries",
                    line -> {
                      if (line.containsKey("id")) {
                        byte[] key = PercentEncoding.decodeText(Reply.text(line, "path"));
                        add(key, originIn(line));
                        keys.accept(key);
                        retries.reset();
                      }
                      cursor = Reply.text(line, "next");
                    }));
  }

  private static EntryId originIn(Map<?, ?> line) {
    Metadata metadata =
        line.get("metadata") instanceof Map<?, ?> fields
            ? MetadataCodec.fromJson(Json.text(fields))
            : Metadata.NONE;
    return Attributes.of(metadata)
        .origin()
        .orElse(new EntryId(Long.parseUnsignedLong(Reply.text(line, "id"), 16)));
  }

  private void add(byte[] key, EntryId id) throws IOException {
    map.put(hash(Field.ID, key, id.value()), 1);
    map.put(hash(Field.MOVED_ID, key, id.movedTo(0).value()), 1);
    map.put(hash(Field.NEWEST, key, 0), id.value());
  }

  boolean contains(byte[] key, EntryId id) throws IOException {
    return map.get(hash(Field.ID, key, id.value())) != 0;
  }

  /**
   * Whether an import has stored an entry under another id. Wrong with a probability of 2^-31 for
   * each entry of the key.
   */
  boolean containsAlias(byte[] key, EntryId id) throws IOException {
    return map.get(hash(Field.MOVED_ID, key, id.movedTo(0).value())) != 0
        || map.get(hash(Field.MOVED_ID, key, id.afterCollision().movedTo(0).value())) != 0;
  }

  /** Forgets all calls of {@link #markReached}. */
  void beginLog() {
    log++;
  }

  /** Records that the salvaged log was read up to an entry that the cluster has. */
  void markReached(byte[] key, EntryId id) throws IOException {
    map.put(hash(Field.REACHED, key, log), id.value());
  }

  /**
   * Whether the key's newest entry precedes the log's next one: in that log, or clearly in time.
   */
  boolean mayAppend(byte[] key, EntryId id) throws IOException {
    EntryId newest = new EntryId(map.get(hash(Field.NEWEST, key, 0)));
    return newest.value() == 0
        || newest.seconds() + MAX_SKEW_SECONDS < id.seconds()
        || newest.mayBeAliasOf(new EntryId(map.get(hash(Field.REACHED, key, log))));
  }

  private long hash(Field field, byte[] key, long number) {
    digest.update(field.name().getBytes(UTF_8));
    digest.update(ByteBuffer.allocate(Long.BYTES).putLong(0, number));
    return ByteBuffer.wrap(digest.digest(key)).getLong();
  }

  @Override
  public void close() throws IOException {
    map.close();
  }
}
