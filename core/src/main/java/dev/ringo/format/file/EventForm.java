package dev.ringo.format.file;

import dev.ringo.format.codec.Form;
import dev.ringo.replication.Batch;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.ReplicaLog.Appended;
import dev.ringo.replication.ReplicaLog.Claimed;
import dev.ringo.replication.ReplicaLog.Closed;
import dev.ringo.replication.ReplicaLog.Event;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * The encoding of a copy's events without their entries, as in {@code docs/disk-format.md}. Also
 * used without Akka.
 */
public final class EventForm {

  private static final String CLAIMED = "claimed";
  private static final String APPENDED = "appended";
  private static final String CLOSED = "closed";

  private EventForm() {}

  public static String manifest(Event event) {
    if (event instanceof Closed) {
      return CLOSED;
    }
    return event instanceof Claimed ? CLAIMED : APPENDED;
  }

  public static byte[] rest(Event event) {
    if (event instanceof Appended appended) {
      List<Head> heads = appended.batches().stream().map(Head::of).toList();
      return Form.of(Heads.class).written(new Heads(appended.keep(), heads));
    }
    return event instanceof Claimed claimed
        ? Form.of(Claimed.class).written(claimed)
        : Form.of(Closed.class).written((Closed) event);
  }

  /** An {@link Appended} without the bytes of its entries. */
  record Heads(long keep, List<Head> batches) {}

  record Head(Epoch epoch, long first, int count, Batch.Kind kind, int length) {

    public static Head of(Batch batch) {
      return new Head(
          batch.epoch(), batch.first(), batch.count(), batch.kind(), batch.bytes().length);
    }

    Batch withNext(ByteBuffer entries) {
      byte[] bytes = new byte[length];
      entries.get(bytes);
      return with(bytes);
    }

    Batch with(byte[] entries) {
      return new Batch(epoch, first, count, kind, entries);
    }
  }

  /** Returns an {@link Appended} without its entries; empty if it is another event. */
  static Optional<Heads> heads(String manifest, byte[] rest) {
    return manifest.equals(APPENDED)
        ? Optional.of(Form.of(Heads.class).read(rest))
        : Optional.empty();
  }

  public static Event read(String manifest, byte[] rest, byte[] entries) {
    if (manifest.equals(CLAIMED)) {
      return Form.of(Claimed.class).read(rest);
    } else if (manifest.equals(CLOSED)) {
      return Form.of(Closed.class).read(rest);
    } else if (!manifest.equals(APPENDED)) {
      throw new IllegalArgumentException("unknown replica event manifest: " + manifest);
    }
    Heads heads = Form.of(Heads.class).read(rest);
    ByteBuffer left = ByteBuffer.wrap(entries);
    return new Appended(
        heads.keep(), heads.batches().stream().map(head -> head.withNext(left)).toList());
  }
}
