package dev.ringo.storage.log;

import dev.ringo.format.codec.Form;
import dev.ringo.format.codec.WireReader;
import dev.ringo.format.codec.WireWriter;
import dev.ringo.replication.Batch;
import dev.ringo.replication.ReplicaLog;
import dev.ringo.storage.log.StoredLog.Identity;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.ToIntFunction;

/**
 * The snapshot of a table's copy in parts: a head, then lists of entries, batches and ids. Each
 * list has about {@link #BYTES}, or one item. See {@code docs/disk-format.md}.
 */
final class TableParts implements Iterator<byte[]> {

  private static final int BYTES = 256 * 1024;
  private static final int ENTRIES = 1;
  private static final int BATCHES = 2;
  private static final int IDS = 3;
  private static final int BYTES_OF_ID = 21;

  /** Upper limit for the encoded size of an entry or a batch besides its bytes. */
  private static final int OVERHEAD = 64;

  private record Head(
      ReplicaLog.Snapshot log,
      long compactedTo,
      long settled,
      long horizon,
      List<Batch> lists,
      int mostIds,
      long forgottenIndex,
      long forgottenSecond) {

    static Head of(TableSnapshot snapshot) {
      TableLog.Content content = snapshot.entries();
      return new Head(
          snapshot.log(),
          content.compactedTo(),
          content.settled(),
          content.horizon(),
          content.lists(),
          content.ids().most(),
          content.ids().forgottenIndex(),
          content.ids().forgottenSecond());
    }
  }

  private record Kept(long version, byte[] frames) {}

  private final TableSnapshot snapshot;
  private final Iterator<Kept> entries;
  private final Iterator<Batch> batches;
  private final Iterator<Identity> ids;
  private boolean isBegun;

  TableParts(TableSnapshot snapshot) {
    this.snapshot = snapshot;
    entries =
        snapshot.entries().entries().stream()
            .map(entry -> new Kept(entry.version(), entry.frames()))
            .iterator();
    batches = snapshot.entries().tail().iterator();
    ids = snapshot.entries().ids().all().iterator();
  }

  @Override
  public boolean hasNext() {
    return !isBegun || entries.hasNext() || batches.hasNext() || ids.hasNext();
  }

  @Override
  public byte[] next() {
    if (!isBegun) {
      isBegun = true;
      return Form.of(Head.class).written(Head.of(snapshot));
    }
    if (entries.hasNext()) {
      return part(ENTRIES, entries, entry -> entry.frames().length, Form.of(Kept.class));
    }
    if (batches.hasNext()) {
      return part(BATCHES, batches, batch -> batch.bytes().length, Form.of(Batch.class));
    }
    return part(IDS, ids, id -> BYTES_OF_ID, Form.of(Identity.class));
  }

  private static <T> byte[] part(
      int kind, Iterator<T> items, ToIntFunction<T> length, Form<T> form) {
    List<T> some = new ArrayList<>();
    int bytes = OVERHEAD;
    while (items.hasNext() && bytes < BYTES) {
      T item = items.next();
      some.add(item);
      bytes += length.applyAsInt(item) + OVERHEAD;
    }
    return WireWriter.encoded(
        out -> {
          out.int8(kind);
          form.writeAll(out, some);
        },
        bytes);
  }

  static TableSnapshot join(Iterator<byte[]> parts) {
    Head head = Form.of(Head.class).read(parts.next());
    List<TableEntry> entries = new ArrayList<>();
    List<Batch> tail = new ArrayList<>();
    List<Identity> ids = new ArrayList<>();
    while (parts.hasNext()) {
      WireReader in = WireReader.of(parts.next());
      int kind = in.int8();
      switch (kind) {
        case ENTRIES ->
            Form.of(Kept.class)
                .readAll(in)
                .forEach(kept -> entries.add(TableEntry.of(kept.version(), kept.frames())));
        case BATCHES -> tail.addAll(Form.of(Batch.class).readAll(in));
        case IDS -> ids.addAll(Form.of(Identity.class).readAll(in));
        default -> throw new IllegalArgumentException("unknown part of a table snapshot: " + kind);
      }
    }
    return new TableSnapshot(
        head.log(),
        new TableLog.Content(
            head.compactedTo(),
            head.settled(),
            head.horizon(),
            head.lists(),
            entries,
            tail,
            EntryIds.of(head.mostIds(), head.forgottenIndex(), head.forgottenSecond(), ids)));
  }
}
