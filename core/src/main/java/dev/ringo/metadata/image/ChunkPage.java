package dev.ringo.metadata.image;

import dev.ringo.format.ByteArrays;
import dev.ringo.format.codec.BinaryCodec;
import dev.ringo.format.codec.WireReader;
import dev.ringo.format.codec.WireWriter;
import dev.ringo.format.file.BinarySearch;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.ChunkState;
import dev.ringo.replication.Coding;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.LogPosition;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.RingPosition;
import dev.ringo.ring.StoreId;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The states of neighbouring chunk ids in one array, which is the same on the heap, in files and in
 * messages. It is a slotted page with a dictionary of its domains and stores; see {@code
 * docs/internals/formats.md}. Immutable.
 */
final class ChunkPage {
  /** A larger page is split, unless it has only one row. */
  private static final int MAX_BYTES = 32 * 1024;

  private static final int HEADER_BYTES = 2 * Integer.BYTES;
  private static final BinaryCodec<ChunkId> IDS = BinaryCodec.of(ChunkId.class);
  private static final BinaryCodec<ChunkInfo> INFOS = BinaryCodec.of(ChunkInfo.class);
  private static final BinaryCodec<StoreId> STORES = BinaryCodec.of(StoreId.class);
  private static final BinaryCodec<ChunkState.Status> STATUSES =
      BinaryCodec.of(ChunkState.Status.class);

  static final ChunkPage EMPTY = new ChunkPage(new byte[HEADER_BYTES]);

  final byte[] bytes;
  private final ByteBuffer buffer;

  /** The number of dictionary items, which precede the rows. */
  private final int symbols;

  private final int items;

  ChunkPage(byte[] bytes) {
    this.bytes = bytes;
    this.buffer = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    this.symbols = buffer.getInt(0);
    this.items = buffer.getInt(Integer.BYTES);
  }

  /** Encodes states that are sorted by id. */
  static List<ChunkPage> of(List<Map.Entry<ChunkId, ChunkState>> states) {
    if (states.isEmpty()) {
      return List.of();
    }
    Map<Object, Integer> numbers = new LinkedHashMap<>();
    ToIntFunction<Object> dictionary =
        symbol -> numbers.computeIfAbsent(symbol, any -> numbers.size());
    List<byte[]> rows =
        states.stream().map(it -> encode(it.getKey(), it.getValue(), dictionary)).toList();
    List<byte[]> all =
        Stream.concat(numbers.keySet().stream().map(ChunkPage::encodeSymbol), rows.stream())
            .toList();
    ByteBuffer page = ByteBuffer.allocate(sizeOf(all.size(), ByteArrays.length(all)));
    if (page.capacity() > MAX_BYTES && states.size() > 1) {
      int half = states.size() / 2;
      return Stream.of(states.subList(0, half), states.subList(half, states.size()))
          .flatMap(part -> of(part).stream())
          .toList();
    }
    page.order(ByteOrder.LITTLE_ENDIAN).putInt(numbers.size()).putInt(all.size());
    int end = 0;
    for (byte[] item : all) {
      end += item.length;
      page.putInt(end);
    }
    all.forEach(page::put);
    return List.of(new ChunkPage(page.array()));
  }

  private static int sizeOf(int items, int itemBytes) {
    return HEADER_BYTES + items * Integer.BYTES + itemBytes;
  }

  int size() {
    return items - symbols;
  }

  ChunkId first() {
    return idAt(symbols);
  }

  Optional<ChunkState> find(ChunkId chunk) {
    int item = search(chunk);
    return item < 0 ? Optional.empty() : Optional.of(new Decoder().stateAt(item));
  }

  List<Map.Entry<ChunkId, ChunkState>> states() {
    Decoder decoder = new Decoder();
    return IntStream.range(symbols, items)
        .mapToObj(item -> Map.entry(idAt(item), decoder.stateAt(item)))
        .toList();
  }

  /** Decodes only the beginning of each row. */
  Stream<ChunkInfo> infos() {
    Decoder decoder = new Decoder();
    return IntStream.range(symbols, items).mapToObj(item -> decoder.readInfo(reader(item)));
  }

  /** Returns false only if no row belongs to a domain. */
  boolean mayHave(DomainName domain) {
    return hasSymbolStartingWith(BinaryCodec.of(DomainName.class).encode(domain));
  }

  /** Returns false only if no row has a replica on a node. */
  boolean mayHave(NodeId node) {
    return hasSymbolStartingWith(BinaryCodec.of(NodeId.class).encode(node));
  }

  private boolean hasSymbolStartingWith(byte[] prefix) {
    return IntStream.range(0, symbols)
        .anyMatch(
            it ->
                Arrays.mismatch(bytes, start(it), start(it + 1), prefix, 0, prefix.length)
                    == prefix.length);
  }

  /** Adds or replaces a row, without decoding the others unless the page overflows. */
  List<ChunkPage> with(ChunkId chunk, ChunkState state) {
    AtomicReference<ChunkPage> extended = new AtomicReference<>(this);
    byte[] row =
        encode(
            chunk,
            state,
            symbol -> {
              ChunkPage page = extended.get();
              byte[] encoded = encodeSymbol(symbol);
              int number = page.numberOf(encoded);
              if (number == page.symbols) {
                extended.set(page.splice(number, number, encoded, number + 1));
              }
              return number;
            });
    ChunkPage page = extended.get();
    int item = page.search(chunk);
    page =
        item < 0
            ? page.splice(~item, ~item, row, page.symbols)
            : page.splice(item, item + 1, row, page.symbols);
    return page.bytes.length > MAX_BYTES ? of(page.states()) : List.of(page);
  }

  /** Returns at least the chunks that another page lacks, or has with other states. */
  Stream<ChunkId> differencesFrom(ChunkPage other) {
    int shared = Math.min(symbols, other.symbols);
    int tableEnd = HEADER_BYTES + shared * Integer.BYTES;
    boolean isComparable =
        Arrays.equals(bytes, HEADER_BYTES, tableEnd, other.bytes, HEADER_BYTES, tableEnd)
            && firstDifference(0, other, 0) >= shared;
    Stream.Builder<ChunkId> found = Stream.builder();
    int next = other.symbols;
    for (int item = symbols; item < items; item++) {
      item = isComparable ? firstDifference(item, other, next) : item;
      if (item < items) {
        found.add(idAt(item));
        int at = other.search(idAt(item));
        next = at < 0 ? ~at : at + 1;
      }
    }
    return found.build();
  }

  /** Returns the item with the first byte that differs, if both pages are read from an item on. */
  private int firstDifference(int from, ChunkPage other, int its) {
    int same =
        Arrays.mismatch(
            bytes, start(from), bytes.length, other.bytes, other.start(its), other.bytes.length);
    return same < 0
        ? items
        : BinarySearch.lowerBound(offset(from) + same + 1L, from, items, it -> offset(it + 1));
  }

  /** Replaces the items in a range with one. */
  private ChunkPage splice(int from, int to, byte[] item, int newSymbols) {
    int growth = item.length - (offset(to) - offset(from));
    int count = items + 1 - (to - from);
    ByteBuffer page = ByteBuffer.allocate(sizeOf(count, offset(items) + growth));
    page.order(ByteOrder.LITTLE_ENDIAN).putInt(newSymbols).putInt(count);
    page.put(bytes, HEADER_BYTES, from * Integer.BYTES);
    for (int next = to; next <= items; next++) {
      page.putInt(offset(next) + growth);
    }
    page.put(bytes, start(0), offset(from)).put(item).put(bytes, start(to), page.remaining());
    return new ChunkPage(page.array());
  }

  /** Returns the size of the items before one. */
  private int offset(int item) {
    return item == 0 ? 0 : buffer.getInt(HEADER_BYTES + (item - 1) * Integer.BYTES);
  }

  private int start(int item) {
    return sizeOf(items, offset(item));
  }

  private WireReader reader(long item) {
    return new WireReader(ByteBuffer.wrap(bytes).position(start((int) item)), null);
  }

  /** Returns {@link #symbols} if the dictionary lacks the symbol. */
  private int numberOf(byte[] symbol) {
    int item = 0;
    while (item < symbols
        && !Arrays.equals(bytes, start(item), start(item + 1), symbol, 0, symbol.length)) {
      item++;
    }
    return item;
  }

  /** Returns a chunk's item, or else the complement of its insertion point. */
  private int search(ChunkId chunk) {
    int low = symbols;
    for (int high = items; low < high; ) {
      int middle = (low + high) >>> 1;
      int order = idAt(middle).compareTo(chunk);
      if (order == 0) {
        return middle;
      } else if (order < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return ~low;
  }

  private ChunkId idAt(int item) {
    int at = start(item);
    return new ChunkId(new RingPosition(buffer.getLong(at), buffer.getLong(at + Long.BYTES)));
  }

  private static byte[] encodeSymbol(Object symbol) {
    return symbol instanceof StoreId store
        ? STORES.encode(store)
        : INFOS.encode((ChunkInfo) symbol);
  }

  private static byte[] encode(ChunkId chunk, ChunkState state, ToIntFunction<Object> dictionary) {
    return WireWriter.toBytes(
        out -> {
          IDS.write(out, chunk);
          out.varint(dictionary.applyAsInt(state.info().at(0)));
          out.varint(state.info().number());
          out.varint(state.epoch().number());
          out.int64(state.epoch().claimant());
          out.varint(state.version());
          STATUSES.write(out, state.status());
          write(out, state.inSync(), dictionary);
          write(out, state.outOfSync(), dictionary);
          out.varint(state.committed().epoch().number());
          out.varint(state.committed().epoch().claimant() ^ state.epoch().claimant());
          out.varint(state.committed().index());
          int k = state.coding().map(Coding::k).orElse(0);
          out.int8(k << 1 | (state.mayHaveLostEntries() ? 1 : 0));
          if (k > 0) {
            write(out, state.coding().get().originals(), dictionary);
            write(out, state.coding().get().whole(), dictionary);
          }
        },
        0);
  }

  private static void write(
      WireWriter out, List<ReplicaId> replicas, ToIntFunction<Object> dictionary) {
    out.varint(replicas.size());
    for (ReplicaId replica : replicas) {
      out.varint(dictionary.applyAsInt(replica.storeId()));
      out.int64(replica.number());
    }
  }

  /** Decodes rows, and each dictionary item only once. */
  private final class Decoder {

    private final Object[] decoded = new Object[symbols];

    private Object readSymbol(WireReader in, BinaryCodec<?> codec) {
      int number = (int) in.varint();
      if (decoded[number] == null) {
        decoded[number] = codec.read(reader(number));
      }
      return decoded[number];
    }

    ChunkInfo readInfo(WireReader row) {
      IDS.read(row);
      return ((ChunkInfo) readSymbol(row, INFOS)).at(row.varint());
    }

    ChunkState stateAt(int item) {
      WireReader in = reader(item);
      ChunkInfo info = readInfo(in);
      Epoch epoch = new Epoch(in.varint(), in.int64());
      long version = in.varint();
      ChunkState.Status status = STATUSES.read(in);
      List<ReplicaId> inSync = readReplicas(in);
      List<ReplicaId> outOfSync = readReplicas(in);
      LogPosition committed =
          new LogPosition(new Epoch(in.varint(), in.varint() ^ epoch.claimant()), in.varint());
      int flags = in.int8();
      Optional<Coding> coding =
          flags > 1
              ? Optional.of(new Coding(flags >> 1, readReplicas(in), readReplicas(in)))
              : Optional.empty();
      return new ChunkState(
          info, epoch, version, status, inSync, outOfSync, committed, (flags & 1) == 1, coding);
    }

    private List<ReplicaId> readReplicas(WireReader in) {
      ReplicaId[] replicas = new ReplicaId[(int) in.varint()];
      for (int i = 0; i < replicas.length; i++) {
        StoreId store = (StoreId) readSymbol(in, STORES);
        replicas[i] = new ReplicaId(store.node(), store.store(), in.int64());
      }
      return List.of(replicas);
    }
  }
}
