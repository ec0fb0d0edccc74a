package dev.ringo.replica;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.actor.typed.Props;
import akka.cluster.typed.Cluster;
import dev.ringo.catalog.Catalog;
import dev.ringo.cluster.Membership;
import dev.ringo.extension.OnePerSystem;
import dev.ringo.format.file.EntryReader;
import dev.ringo.format.file.EventReader;
import dev.ringo.journal.FileJournal;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.storage.blob.ValueFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;

/** The copies that this actor system stores; none if its member does not have the role for it. */
public final class LocalCopies implements Extension {

  /** As many as {@code ringo.store.dispatcher} has threads. */
  private static final int DISK_READERS = 8;

  private static final ExtensionId<LocalCopies> ID = new OnePerSystem<>(LocalCopies::new);

  private final NodeCopies published = new NodeCopies();
  private final OwnedLogs owned = new OwnedLogs();
  private final Set<ChunkId> doubted = ConcurrentHashMap.newKeySet();
  private final NewerCopyLists newer = new NewerCopyLists();
  private final LongerCopies longer = new LongerCopies(this::copyOf);
  private final Optional<NodeStore> self;
  private volatile Optional<LocalValues> values = Optional.empty();

  /** Null before the start. */
  private volatile StorageLimit limit;

  private LocalCopies(ActorSystem<?> system) {
    Set<String> roles = Cluster.get(system).selfMember().getRoles();
    boolean onDisk = system.settings().config().getBoolean("ringo.store.on-disk");
    self =
        Membership.nodeOf(roles)
            .flatMap(node -> Membership.storeOf(roles).map(id -> new NodeStore(node, id, onDisk)));
  }

  public static LocalCopies get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Starts to store copies, and returns the actor that hosts them. */
  public ActorRef<ReplicaHost.Command> start(ActorSystem<?> system, long maxBytes) {
    NodeStore store =
        self.orElseThrow(
            () ->
                new IllegalStateException(
                    "to store replicas, akka.cluster.roles must include the roles from"
            + " Membership.roles"));
    if (store.onDisk()) {
      // Fails here if the directory cannot be used.
      FileJournal.open(system);
      values = Optional.of(LocalValues.start(system, store.node(), LocalCopies::namesIn));
    }
    limit = limit(system, store, maxBytes);
    ActorRef<ReplicaHost.Command> host =
        system.systemActorOf(
            ReplicaHost.create(
                new NodeResources(store, published, limit, values),
                owned.chunks(),
                doubted,
                Catalog.get(system)::hasEnded),
            ReplicaHost.NAME,
            Props.empty());
    Predicate<DomainName> isDeleted = Catalog.get(system)::isDeleted;
    Function<ChunkId, PublishedCopy> readable = chunk -> published.readable(chunk, isDeleted);
    system.systemActorOf(
        CopyReader.create(readable, store.onDisk() ? DISK_READERS : 0),
        CopyReader.NAME,
        Props.empty());
    OwnedReader.start(
        system,
        readable,
        owned,
        store.onDisk()
            ? system.dispatchers().lookup(DispatcherSelector.fromConfig("ringo.store.dispatcher"))
            : Runnable::run);
    return host;
  }

  private static StorageLimit limit(ActorSystem<?> system, NodeStore store, long maxBytes) {
    if (!store.onDisk()) {
      return new StorageLimit(maxBytes, false);
    }
    long kept = system.settings().config().getBytes("ringo.store.min-free-space");
    return new StorageLimit(maxBytes, true, Optional.of(FileJournal.directory(system)), kept);
  }

  /** Returns the names of the values that the entries in a copy's directory need. */
  public static Set<String> namesIn(Path directory) throws IOException {
    if (ValueFiles.areOfCopyAside(directory)) {
      throw new IOException("a replica is quarantined, and its replacement may need them");
    }
    return EventReader.isIn(directory) ? EntryReader.valuesOf(directory) : Set.of();
  }

  /** Returns why this node takes no more values; empty if it has room. */
  public Optional<String> fullness() {
    return Optional.ofNullable(limit).flatMap(StorageLimit::fullness);
  }

  public Optional<LocalValues> values() {
    return values;
  }

  /** Returns a live view of this node's copies after a chunk, in the order of the chunks' ids. */
  public Collection<PublishedCopy> after(Optional<ChunkId> chunk) {
    return chunk.map(last -> published.tailMap(last, false)).orElse(published).values();
  }

  /** Returns a live view of this node's copies of domains. */
  public NavigableMap<ChunkId, PublishedCopy> ofDomains() {
    return published.ofDomains();
  }

  public OwnedLogs owned() {
    return owned;
  }

  /**
   * Returns the chunks whose copy here may be wrong, behind or lost, so that the periodic check has
   * to wake their owners.
   */
  public Set<ChunkId> doubted() {
    return doubted;
  }

  /** Returns the lists of copies that are newer than those of the copies here. */
  public NewerCopyLists newer() {
    return newer;
  }

  public LongerCopies longer() {
    return longer;
  }

  public Optional<PublishedCopy> ofTable(ChunkId chunk) {
    return copyOf(chunk).filter(copy -> copy.info().isTable());
  }

  /** Whether the copies can be read without waiting for a disk. */
  public boolean areInMemory() {
    return self.filter(NodeStore::onDisk).isEmpty();
  }

  /** Returns this node's copy of a chunk, if it can be read without waiting for a disk. */
  public Optional<PublishedCopy> inMemory(ChunkId chunk) {
    return copyOf(chunk).filter(copy -> areInMemory());
  }

  public Optional<PublishedCopy> copyOf(ChunkId chunk) {
    return Optional.ofNullable(published.get(chunk));
  }

  /** Returns the number of entries whose index fits into the memory; 0 without a store. */
  public long mostEntries() {
    return limit == null ? 0 : limit.mostEntries();
  }
}
