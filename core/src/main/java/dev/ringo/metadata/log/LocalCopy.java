package dev.ringo.metadata.log;

import dev.ringo.metadata.storage.LogStorage;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/**
 * A member's durable copy of the committed log, which it fetches like an observer in Kafka's KRaft
 * (KIP-595). Voters have one too, because Raft's own state does not tell what is committed. The
 * first frames are a snapshot, and the others are fetched entries. Entries are applied while they
 * are being saved: a majority of the voters has them already.
 */
final class LocalCopy {

  private final LogStorage storage;
  private final LogSettings settings;
  private final CommittedLog log;

  /** The size of the frames after the snapshot. */
  private long entryBytes;

  private long snapshotOffset;

  private final Queue<byte[]> downloaded = new ArrayDeque<>();
  private long offer;
  private String source = "";
  private long lastPartMillis;

  LocalCopy(LogStorage storage, LogSettings settings) {
    this.storage = storage;
    this.settings = settings;
    this.log = new CommittedLog(settings);
    Queue<byte[]> frames = new ArrayDeque<>(storage.read());
    if (!frames.isEmpty()) {
      log.reset(MetadataSnapshot.take(frames));
    }
    snapshotOffset = current().position().offset();
    entryBytes = frames.stream().mapToLong(frame -> frame.length).sum();
    frames.forEach(log::replay);
  }

  MetadataSnapshot current() {
    return log.current();
  }

  CommittedLog log() {
    return log;
  }

  private void write(List<byte[]> entries) {
    byte[] frame = CommittedLog.frameOf(entries);
    storage.append(frame);
    entryBytes += frame.length;
  }

  void sync() {
    storage.sync();
  }

  LogMessage.Fetch nextFetch() {
    return new LogMessage.Fetch(offer, downloaded.size());
  }

  /** Stores and applies entries, unless they answer an outdated fetch. */
  List<CommittedLog.Applied> append(LogMessage.Entries fetched) {
    if (!fetched.after().equals(current().position())) {
      return List.of();
    }
    write(fetched.entries());
    List<CommittedLog.Applied> applied = fetched.entries().stream().map(log::append).toList();
    downloaded.clear();
    if (settings.isSnapshotDue(entryBytes, current().image())
        || current().keyReleasedAt() > snapshotOffset) {
      save(current());
    }
    return applied;
  }

  /**
   * Adds parts if they are the expected ones, and installs the snapshot after the last. A stalled
   * download yields to another.
   */
  boolean add(String from, LogMessage.SnapshotParts next, long now) {
    if (!next.replaces().equals(current().position())) {
      return false;
    }
    long patience = from.equals(source) ? LogSettings.HEARTBEAT_MILLIS : LogSettings.SILENCE_MILLIS;
    if (next.first() == 0 && (downloaded.isEmpty() || now - lastPartMillis > patience)) {
      offer = next.offer();
      source = from;
      downloaded.clear();
    }
    if (next.offer() != offer || next.first() != downloaded.size()) {
      return false;
    }
    downloaded.addAll(next.parts());
    lastPartMillis = now;
    if (downloaded.size() == next.count()) {
      install(MetadataSnapshot.take(downloaded));
    }
    return true;
  }

  void install(MetadataSnapshot snapshot) {
    save(snapshot);
    if (!snapshot.incarnation().equals(current().incarnation())) {
      // The vote is about to follow.
      storage.sync();
    }
    log.reset(snapshot);
    downloaded.clear();
  }

  private void save(MetadataSnapshot snapshot) {
    storage.replaceLazily(() -> snapshot.toParts(settings.messageBytes()));
    snapshotOffset = snapshot.position().offset();
    entryBytes = 0;
  }
}
