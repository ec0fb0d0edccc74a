package dev.ringo.metadata.raft;

import dev.ringo.format.codec.BinaryCodec;
import dev.ringo.metadata.image.Incarnation;
import dev.ringo.metadata.image.VoterId;
import dev.ringo.metadata.image.VoterProgress;
import dev.ringo.metadata.storage.LogStorage;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.persistence.RaftEndpointPersistentState;
import io.microraft.model.persistence.RaftTermPersistentState;
import io.microraft.persistence.RaftStore;
import io.microraft.persistence.RestoredRaftState;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A voter's durable Raft state. It buffers MicroRaft's writes, and {@link #save} stores all those
 * of a step in one atomic write. No message of the step may be sent before that is durable.
 */
public final class VoterState implements RaftStore {

  private static final BinaryCodec<Update> CODEC = BinaryCodec.of(Update.class);
  private static final long UNCHANGED = Long.MAX_VALUE;

  private record Identity(VoterId id, Incarnation incarnation) {}

  private record HardState(boolean isVoting, int term, Optional<VoterId> votedFor) {}

  /** One frame. Its entries replace those from an index on. Only a first frame has a snapshot. */
  private record Update(
      Identity identity,
      long writes,
      HardState state,
      List<RaftSnapshot.Part> snapshot,
      long from,
      List<RaftEntry> entries) {}

  private final LogStorage storage;
  private final Identity identity;
  private final NavigableMap<Long, RaftEntry> entries = new TreeMap<>();

  /** The parts of incomplete snapshots, by index and number. */
  private final NavigableMap<Long, Map<Integer, RaftSnapshot.Part>> incoming = new TreeMap<>();

  private List<RaftSnapshot.Part> snapshot = List.of();
  private HardState state = new HardState(false, 0, Optional.empty());
  private HardState savedState = state;
  private boolean hasNewSnapshot;
  private long changedFrom = UNCHANGED;
  private long appendedBytes;
  private long writesAtStart;
  private long writes;

  private VoterState(LogStorage storage, Identity identity) {
    this.storage = storage;
    this.identity = identity;
  }

  /** Discards any stored state. The new voter is stored only once it takes part in Raft. */
  public static VoterState create(LogStorage storage, VoterId id, Incarnation incarnation) {
    if (!storage.read().isEmpty()) {
      storage.replace(List.of());
      storage.sync();
    }
    return new VoterState(storage, new Identity(id, incarnation));
  }

  /**
   * Replaces any stored state with that of an incarnation's founder, whose log begins with a
   * snapshot.
   */
  public static VoterState bootstrap(
      LogStorage storage, Incarnation incarnation, int term, List<byte[]> parts) {
    VoterState founder = new VoterState(storage, new Identity(incarnation.founder(), incarnation));
    RaftSnapshot first = new RaftSnapshot(1, term, parts.size(), founder.initialVoters(), 0);
    for (int number = 0; number < parts.size(); number++) {
      founder.add(new RaftSnapshot.Part(first, number, parts.get(number)));
    }
    founder.state = new HardState(true, term, Optional.empty());
    founder.save();
    storage.sync();
    return founder;
  }

  /** Returns the stored state, if there is one. */
  public static Optional<VoterState> read(LogStorage storage) {
    List<byte[]> frames = storage.read();
    List<Update> updates = frames.stream().map(CODEC::read).toList();
    if (updates.isEmpty()) {
      return Optional.empty();
    }
    VoterState found = new VoterState(storage, updates.get(0).identity());
    found.snapshot = updates.get(0).snapshot();
    updates.forEach(found::replay);
    found.appendedBytes = frames.stream().skip(1).mapToLong(frame -> frame.length).sum();
    return Optional.of(found);
  }

  private void replay(Update update) {
    entries.tailMap(update.from()).clear();
    update.entries().forEach(entry -> entries.put(entry.index(), entry));
    state = update.state();
    savedState = state;
    writes = update.writes();
    writesAtStart = writes;
  }

  void save() {
    if (hasNewSnapshot) {
      storage.replace(List.of(encode(snapshot, 0)));
      appendedBytes = 0;
    } else if (changedFrom != UNCHANGED || !state.equals(savedState)) {
      byte[] frame = encode(List.of(), changedFrom);
      storage.append(frame);
      appendedBytes += frame.length;
    } else {
      return;
    }
    writes++;
    savedState = state;
    hasNewSnapshot = false;
    changedFrom = UNCHANGED;
  }

  private byte[] encode(List<RaftSnapshot.Part> parts, long from) {
    return CODEC.encode(
        new Update(
            identity, writes + 1, state, parts, from, List.copyOf(entries.tailMap(from).values())));
  }

  /** Returns the size of what was stored since the last snapshot. */
  public long appendedBytes() {
    return appendedBytes;
  }

  public VoterId id() {
    return identity.id();
  }

  public Incarnation incarnation() {
    return identity.incarnation();
  }

  public VoterProgress progress(long process) {
    return new VoterProgress(id(), process, writesAtStart, durableWrites());
  }

  long writes() {
    return writes;
  }

  long durableWrites() {
    return writes - storage.pending();
  }

  void sync() {
    storage.sync();
  }

  /** Returns the parts of the last snapshot; none if the voter has not received the log yet. */
  public List<byte[]> snapshot() {
    return snapshot.stream().map(RaftSnapshot.Part::bytes).toList();
  }

  /** Returns the term of the last entry, or 0. */
  public int lastTerm() {
    return termAt(Long.MAX_VALUE);
  }

  /** Returns the term of the last entry up to an index; 0 if that precedes the snapshot. */
  int termAt(long index) {
    return Optional.ofNullable(entries.floorEntry(index))
        .map(it -> it.getValue().term())
        .or(() -> lastSnapshot().filter(it -> it.index() <= index).map(RaftSnapshot::term))
        .orElse(0);
  }

  private Optional<RaftSnapshot> lastSnapshot() {
    return snapshot.stream().findFirst().map(RaftSnapshot.Part::snapshot);
  }

  private VoterSet initialVoters() {
    return new VoterSet(List.of(incarnation().founder()), List.of());
  }

  RestoredRaftState toRaft() {
    return new RestoredRaftState(
        RaftPackets.MODEL
            .createRaftEndpointPersistentStateBuilder()
            .setLocalEndpoint(new VoterEndpoint(id()))
            .setVoting(state.isVoting())
            .build(),
        initialVoters().toRaft(0),
        RaftPackets.MODEL
            .createRaftTermPersistentStateBuilder()
            .setTerm(state.term())
            .setVotedFor(state.votedFor().map(VoterEndpoint::new).orElse(null))
            .build(),
        lastSnapshot().map(it -> it.toRaft(snapshot)).orElse(null),
        entries.values().stream().map(RaftEntry::toRaft).toList());
  }

  @Override
  public void persistAndFlushLocalEndpoint(RaftEndpointPersistentState endpoint) {
    state = new HardState(endpoint.isVoting(), state.term(), state.votedFor());
  }

  @Override
  public void persistAndFlushInitialGroupMembers(RaftGroupMembersView members) {
    // They follow from the incarnation.
  }

  @Override
  public void persistAndFlushTerm(RaftTermPersistentState term) {
    state =
        new HardState(
            state.isVoting(),
            term.getTerm(),
            Optional.ofNullable(term.getVotedFor()).map(VoterEndpoint::idOf));
  }

  @Override
  public void persistLogEntries(List<LogEntry> appended) {
    for (LogEntry entry : appended) {
      entries.put(entry.getIndex(), RaftEntry.of(entry));
      changedFrom = Math.min(changedFrom, entry.getIndex());
    }
  }

  @Override
  public void truncateLogEntriesFrom(long index) {
    entries.tailMap(index).clear();
    changedFrom = Math.min(changedFrom, index);
  }

  @Override
  public void persistSnapshotChunk(SnapshotChunk chunk) {
    add(RaftSnapshot.Part.of(chunk));
  }

  private void add(RaftSnapshot.Part part) {
    long index = part.snapshot().index();
    Map<Integer, RaftSnapshot.Part> parts = incoming.computeIfAbsent(index, any -> new TreeMap<>());
    parts.put(part.number(), part);
    if (parts.size() == part.snapshot().parts()) {
      snapshot = List.copyOf(parts.values());
      hasNewSnapshot = true;
      incoming.headMap(index, true).clear();
      entries.headMap(index, true).clear();
    }
  }

  @Override
  public void deleteSnapshotChunks(long index, int count) {
    incoming.remove(index);
  }

  @Override
  public void truncateLogEntriesUntil(long index) {
    // The snapshot has replaced them.
  }

  @Override
  public void flush() {
    // Deferred until the end of the step.
  }
}
