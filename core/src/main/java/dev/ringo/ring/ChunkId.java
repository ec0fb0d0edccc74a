package dev.ringo.ring;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;

/** The id of a chunk, {@code md5("<chunk number> <domain name>")}, and its position on the ring. */
public record ChunkId(RingPosition position) implements Comparable<ChunkId> {

  /** Prefix of the names of all chunks' directories, as in Ringo. */
  public static final String DIRECTORY_PREFIX = "rdomain-";

  /** Prefix of the names of the directories of tables' partitions. */
  public static final String TABLE_PREFIX = "rtable-";

  private static final HexFormat HEX = HexFormat.of().withUpperCase();

  /** The number of bits in a partition number. No chunk or partition number exceeds this range. */
  private static final int PARTITION_BITS = 20;

  private static final int SHARD_BITS = 10;

  /** Number of equal arcs of the ring. Must never change, because chunks are found by their arc. */
  public static final int SHARDS = 1 << SHARD_BITS;

  public static ChunkId of(long chunk, DomainName domain) {
    byte[] number = (chunk + " ").getBytes(StandardCharsets.US_ASCII);
    byte[] name = domain.bytes();
    byte[] both = Arrays.copyOf(number, number.length + name.length);
    System.arraycopy(name, 0, both, number.length, name.length);
    return new ChunkId(RingPosition.md5(both));
  }

  /**
   * Returns the id of a table's partition. Partition 0 has the id of a domain's chunk 0, because a
   * name belongs to a domain or a table. No other partition shares its id with a chunk of a domain
   * of this name, or with a partition of a table of this name with other parameters.
   *
   * @param creation the table's parameters and rank, encoded as a signed 44-bit number
   */
  public static ChunkId ofPartition(int partition, DomainName table, long creation) {
    return partition == 0
        ? of(0, table)
        : of(((creation + 1) << PARTITION_BITS) + partition, table);
  }

  /** Parses 32 hex digits; throws an {@link IllegalArgumentException} for other text. */
  public static ChunkId parse(String hex) {
    return new ChunkId(RingPosition.parse(hex));
  }

  /** Returns the name of the directory of a replica of this chunk. */
  public String directoryName() {
    return DIRECTORY_PREFIX + this;
  }

  /** Returns the chunk whose replica has a directory of this name; empty for another directory. */
  public static Optional<ChunkId> ofDirectory(String name) {
    return after(DIRECTORY_PREFIX, name);
  }

  /** Returns the chunk whose id follows a prefix in a name; empty for another name. */
  public static Optional<ChunkId> after(String prefix, String name) {
    try {
      return name.startsWith(prefix)
          ? Optional.of(parse(name.substring(prefix.length())))
              .filter(chunk -> name.equals(prefix + chunk))
          : Optional.empty();
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Returns the arc that contains this chunk, 0 to 1,023. */
  public int shard() {
    return (int) (position.high() >>> (Long.SIZE - SHARD_BITS));
  }

  /** Returns a chunk's arc from the leading hex digits of its id. */
  public static int shardOf(String hex) {
    return HexFormat.fromHexDigits(hex, 0, 4) >>> (Short.SIZE - SHARD_BITS);
  }

  /** Returns the position at which an arc begins. */
  public static RingPosition startOfShard(int shard) {
    return new RingPosition((long) shard << (Long.SIZE - SHARD_BITS), 0);
  }

  @Override
  public int compareTo(ChunkId other) {
    return position.compareTo(other.position);
  }

  /** Returns 32 upper-case hex digits. */
  @Override
  public String toString() {
    return HEX.toHexDigits(position.high()) + HEX.toHexDigits(position.low());
  }
}
