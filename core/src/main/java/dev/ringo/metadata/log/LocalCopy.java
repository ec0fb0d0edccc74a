package dev.ringo.metadata.log;

import dev.ringo.format.codec.BinaryCodec;
import dev.ringo.metadata.image.Incarnation;
import dev.ringo.metadata.storage.LogStorage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A member's durable copy of the committed log, which it fetches like an observer in Kafka's KRaft
 * (KIP-595). Voters have one too, because Raft's own state does not tell what is committed. The
 * first frame is a snapshot, and the others are fetched entries. Entries are applied while they are
 * being saved: a majority of the voters has them already.
 */
final class LocalCopy {

  private static final BinaryCodec<Appended> CODEC = BinaryCodec.of(Appended.class);

  private record Appended(List<byte[]> entries) {}

  private final LogStorage storage;
  private final LogSettings settings;
  private final CommittedLog log;

  /** The size of the frames after the snapshot. */
  private long entryBytes;

  private final List<byte[]> downloaded = new ArrayList<>();
  private MetadataPosition downloading = MetadataSnapshot.NONE.position();
  private long lastPartMillis;

  LocalCopy(LogStorage storage, LogSettings settings) {
    this.storage = storage;
    this.settings = settings;
    this.log = new CommittedLog(settings);
    List<byte[]> frames = storage.read();
    frames.stream().findFirst().map(MetadataSnapshot::decode).ifPresent(log::reset);
    entryBytes = frames.stream().skip(1).mapToLong(frame -> frame.length).sum();
    frames.stream().skip(1).map(CODEC::read).forEach(frame -> frame.entries().forEach(log::apply));
  }

  MetadataSnapshot current() {
    return log.current();
  }

  CommittedLog log() {
    return log;
  }

  private void write(List<byte[]> entries) {
    byte[] frame = CODEC.encode(new Appended(entries));
    storage.append(frame);
    entryBytes += frame.length;
  }

  void sync() {
    storage.sync();
  }

  LogMessage.Fetch nextFetch() {
    return new LogMessage.Fetch(downloading, downloaded.size());
  }

  /** Answers a member whose copy is older. */
  Optional<LogMessage> replyTo(Sender from, LogMessage.Fetch fetch) {
    Incarnation own = current().incarnation();
    boolean isOlder =
        own.equals(from.incarnation())
            ? from.position().isBefore(current().position()) && !log.lacks(from.position())
            : own.continues(from.incarnation());
    return isOlder ? Optional.of(log.replyTo(from.position(), fetch)) : Optional.empty();
  }

  /** Stores and applies entries, unless they answer an outdated fetch. */
  List<CommittedLog.Applied> append(LogMessage.Entries fetched) {
    if (!fetched.after().equals(current().position())) {
      return List.of();
    }
    write(fetched.entries());
    List<CommittedLog.Applied> applied = fetched.entries().stream().map(log::append).toList();
    downloaded.clear();
    if (entryBytes >= settings.snapshotBytes() || log.hasReleasedKey()) {
      save(log.takeSnapshot());
    }
    return applied;
  }

  /**
   * Adds a part if it is the expected one, and installs the snapshot after the last. A stalled
   * download yields to another.
   */
  boolean add(LogMessage.SnapshotPart part, long now) {
    if (!part.replaces().equals(current().position())) {
      return false;
    }
    if (part.number() == 0
        && (downloaded.isEmpty() || now - lastPartMillis > LogSettings.HEARTBEAT_MILLIS)) {
      downloading = part.snapshot();
      downloaded.clear();
    }
    if (!part.snapshot().equals(downloading) || part.number() != downloaded.size()) {
      return false;
    }
    downloaded.add(part.bytes());
    lastPartMillis = now;
    if (downloaded.size() == part.count()) {
      install(MetadataSnapshot.fromParts(downloaded));
    }
    return true;
  }

  void install(MetadataSnapshot snapshot) {
    save(snapshot);
    // It may begin another incarnation, which the vote is about to follow.
    storage.sync();
    log.reset(snapshot);
    downloaded.clear();
  }

  private void save(MetadataSnapshot snapshot) {
    storage.replace(List.of(snapshot.encode()));
    entryBytes = 0;
  }
}
