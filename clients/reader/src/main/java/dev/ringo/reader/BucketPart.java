package dev.ringo.reader;

import dev.ringo.format.EntryId;
import dev.ringo.format.Metadata;
import dev.ringo.objects.Attributes;
import dev.ringo.objects.EntryKind;
import dev.ringo.objects.ObjectEntry;
import dev.ringo.objects.PartList;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.SoftReference;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A part of a bucket. Omits dead versions and the entries that have no content, and assembles
 * multipart objects, whose bytes may be in earlier parts.
 *
 * @param all the parts of the bucket as they are stored
 * @param index of this one among them
 * @param dead the sorted {@link DeadVersions#fingerprint fingerprints} of its dead versions
 * @param end the {@link DeadVersions#indexOf index} of its last entry when the bucket was opened
 * @param live the number of its live versions at that time. Any that are gone are reported
 */
record BucketPart(List<Part> all, int index, long[] dead, long end, long live) implements Part {

  /** The field of an entry's metadata with its {@link Attributes}. */
  private static final String ATTRIBUTES = "object";

  private static final int MAX_ARRAY_BYTES = Integer.MAX_VALUE - 8;

  /** The number of uploaded parts that are remembered, so that small objects need no search. */
  private static final int MAX_RECENT = 64;

  static List<Part> of(List<Part> stored) {
    return DeadVersions.omitFrom(stored, false);
  }

  Part stored() {
    return all.get(index);
  }

  @Override
  public Stream<Entry> entries(Consumer<String> missing) {
    Stream<Entry> stored = stored().entries(missing);
    Iterator<Entry> entries = stored.iterator();
    // An entry of a backup holds its whole value.
    Deque<SoftReference<Entry>> recent = new ArrayDeque<>();
    return EntryStreams.of(
        new EntryStreams.Source() {
          private long remaining = live;

          @Override
          public Optional<Entry> next() {
            while (entries.hasNext()) {
              Entry entry = entries.next();
              if (DeadVersions.indexOf(entry) > end
                  || Arrays.binarySearch(dead, DeadVersions.fingerprint(entry)) >= 0) {
                continue;
              }
              EntryKind kind = describe(entry).kind();
              remaining -= kind.hasContent() ? 1 : 0;
              if (kind == EntryKind.VALUE) {
                return Optional.of(new Version(entry, entry::value));
              } else if (kind == EntryKind.MANIFEST) {
                List<SoftReference<Entry>> before = List.copyOf(recent);
                return Optional.of(new Version(entry, () -> assemble(entry, before)));
              } else if (kind == EntryKind.PART) {
                if (recent.size() == MAX_RECENT) {
                  recent.removeFirst();
                }
                recent.addLast(new SoftReference<>(entry));
              }
            }
            if (remaining > 0) {
              missing.accept(
                  remaining
                      + " versions were compacted or removed while the bucket was read:"
                      + " read it again, or read a backup");
              remaining = 0;
            }
            return Optional.empty();
          }

          @Override
          public void close() {
            stored.close();
          }
        });
  }

  /** Returns a stored entry's id and attributes, without reading its value. */
  static ObjectEntry describe(Entry entry) {
    Map<String, String> attributes = new HashMap<>();
    if (entry.metadata().get(ATTRIBUTES) instanceof Map<?, ?> stored) {
      stored.forEach((name, value) -> attributes.put((String) name, (String) value));
    }
    return new ObjectEntry(
        new EntryId(Long.parseUnsignedLong(entry.id(), 16)),
        0,
        0,
        Metadata.NONE,
        new Attributes(attributes));
  }

  /** Searches backwards from the manifest, only as far as its upload reaches. */
  private byte[] assemble(Entry manifest, List<SoftReference<Entry>> recent) {
    PartList parts = PartList.decode(manifest.value());
    if (parts.size() > MAX_ARRAY_BYTES) {
      throw unreadable(manifest, "it has " + parts.size() + " bytes, too many for an array");
    }
    byte[] bytes = new byte[(int) parts.size()];
    Map<EntryId, PartList.Item> wanted = new HashMap<>();
    parts.items().forEach(item -> wanted.put(item.origin(), item));
    byte[] key = manifest.key();
    Predicate<Entry> completes =
        entry -> {
          PartList.Item item =
              Arrays.equals(entry.key(), key) ? wanted.remove(describe(entry).origin()) : null;
          if (item != null) {
            System.arraycopy(entry.value(), 0, bytes, (int) item.offset(), item.size());
          }
          return wanted.isEmpty();
        };
    boolean isComplete =
        recent.stream().map(SoftReference::get).filter(Objects::nonNull).anyMatch(completes);
    for (int i = index; i >= 0 && !isComplete; i--) {
      try (Stream<Entry> entries = all.get(i).entries(reportedByItsOwnReader -> {})) {
        isComplete = entries.anyMatch(completes);
      }
    }
    if (!isComplete) {
      throw unreadable(manifest, wanted.size() + " of its parts are damaged or missing");
    }
    return bytes;
  }

  private static UncheckedIOException unreadable(Entry manifest, String reason) {
    return new UncheckedIOException(
        new IOException("the object " + manifest.id() + " cannot be read: " + reason));
  }

  private record Version(Entry stored, Supplier<byte[]> content) implements Entry {
    @Override
    public String id() {
      return stored.id();
    }

    @Override
    public Instant time() {
      return stored.time();
    }

    @Override
    public byte[] key() {
      return stored.key();
    }

    @Override
    public byte[] value() {
      return content.get();
    }

    @Override
    public Map<String, Object> metadata() {
      Map<String, Object> fields = new LinkedHashMap<>(stored.metadata());
      fields.remove(ATTRIBUTES);
      return fields;
    }
  }
}
