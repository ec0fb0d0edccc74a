package dev.ringo.replica;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.actor.typed.Props;
import akka.cluster.typed.Cluster;
import dev.ringo.cluster.Membership;
import dev.ringo.extension.OnePerSystem;
import dev.ringo.format.file.EntryReader;
import dev.ringo.format.file.EventReader;
import dev.ringo.journal.FileJournal;
import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.ChunkStates;
import dev.ringo.metadata.host.MetadataLog;
import dev.ringo.replica.blob.LocalBlobs;
import dev.ringo.replica.host.ReplicaHost;
import dev.ringo.replica.index.NodeKeyIndex;
import dev.ringo.replica.index.SealedKeyIndex;
import dev.ringo.replica.read.OwnedReader;
import dev.ringo.replica.read.ReplicaReader;
import dev.ringo.replica.store.HostMetadata;
import dev.ringo.replica.store.NodeReplicas;
import dev.ringo.replica.store.NodeStore;
import dev.ringo.replica.store.OwnedLogs;
import dev.ringo.replica.store.PeerLogs;
import dev.ringo.replica.store.ProfileReporter;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replica.store.PublishedReplicas;
import dev.ringo.replica.store.ReplicaListener;
import dev.ringo.replica.store.StorageLimit;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.storage.blob.BlobFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;

/** The replicas that this actor system stores; none if its member does not have the role for it. */
public final class LocalReplicaInventory implements Extension, PublishedReplicas {

  /** Equals the thread count of {@code ringo.store.dispatcher}. */
  private static final int DISK_READERS = 8;

  private static final ExtensionId<LocalReplicaInventory> ID =
      new OnePerSystem<>(LocalReplicaInventory::new);

  private final NodeReplicas published = new NodeReplicas();
  private final NodeKeyIndex keyIndex = new NodeKeyIndex();
  private final Set<ChunkId> toSeal = ConcurrentHashMap.newKeySet();
  private final Object rewriteLock = new Object();
  private final OwnedLogs owned = new OwnedLogs();
  private final Set<ChunkId> suspect = ConcurrentHashMap.newKeySet();

  private final Set<ChunkId> active = ConcurrentHashMap.newKeySet();
  private final PeerLogs peerLogs = new PeerLogs();
  private final Optional<NodeStore> self;
  private volatile Optional<LocalBlobs> blobs = Optional.empty();

  /** Null before the start. */
  private volatile StorageLimit limit;

  private LocalReplicaInventory(ActorSystem<?> system) {
    Set<String> roles = Cluster.get(system).selfMember().getRoles();
    boolean onDisk = system.settings().config().getBoolean("ringo.store.on-disk");
    self =
        Membership.nodeOf(roles)
            .flatMap(node -> Membership.storeOf(roles).map(id -> new NodeStore(node, id, onDisk)));
  }

  public static LocalReplicaInventory get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Starts to store replicas, and returns the actor that hosts them. */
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
      startBlobs(system, store.node());
    }
    limit = limit(system, store, maxBytes);
    keyIndex.start(system, published, store, limit);
    HostMetadata metadata =
        HostMetadata.of(
            MetadataLog.get(system)::image,
            Catalog.get(system).states(),
            Cluster.get(system).selfMember().uniqueAddress().longUid());
    ActorRef<ReplicaHost.Command> host =
        system.systemActorOf(
            ReplicaHost.create(
                new NodeResources(store, published, limit, blobs, active, metadata),
                owned.chunks(),
                suspect),
            ReplicaHost.NAME,
            Props.empty());
    Predicate<DomainName> isDeleted = Catalog.get(system)::isDeleted;
    Function<ChunkId, PublishedReplica> readable = chunk -> published.readable(chunk, isDeleted);
    system.systemActorOf(
        ReplicaReader.create(readable, metadata::find, store.onDisk() ? DISK_READERS : 0),
        ReplicaReader.NAME,
        Props.empty());
    ChunkStates states = Catalog.get(system).states();
    OwnedReader.start(
        system,
        chunk ->
            Optional.ofNullable(readable.apply(chunk))
                .filter(it -> !it.mayHaveDiverged(chunk, states))
                .orElse(null),
        owned,
        store.onDisk()
            ? system.dispatchers().lookup(DispatcherSelector.fromConfig("ringo.store.dispatcher"))
            : Runnable::run);
    ProfileReporter.start(system, limit, store.onDisk());
    return host;
  }

  /** Starts to receive and serve large values. A node whose store is retired starts only this. */
  public void startBlobs(ActorSystem<?> system, NodeId node) {
    blobs = Optional.of(LocalBlobs.start(system, node, LocalReplicaInventory::blobNamesIn));
  }

  private static StorageLimit limit(ActorSystem<?> system, NodeStore store, long maxBytes) {
    if (!store.onDisk()) {
      return new StorageLimit(maxBytes, false);
    }
    long reservedBytes = system.settings().config().getBytes("ringo.store.min-free-space");
    return new StorageLimit(
        maxBytes, true, Optional.of(FileJournal.directory(system)), reservedBytes);
  }

  /** Returns the names of the blobs that the entries in a replica's directory need. */
  public static Set<String> blobNamesIn(Path directory) throws IOException {
    if (BlobFiles.hasQuarantinedReplica(directory)) {
      throw new IOException("a replica is quarantined, and its replacement may need them");
    }
    return EventReader.existsIn(directory) ? EntryReader.blobNamesOf(directory) : Set.of();
  }

  /** Returns why this node rejects new values; empty if it has capacity. */
  public Optional<String> fullReason() {
    return Optional.ofNullable(limit).flatMap(StorageLimit::fullReason);
  }

  public Optional<LocalBlobs> blobs() {
    return blobs;
  }

  /** Returns a live view of this node's replicas after a chunk, in the order of the chunks' ids. */
  public Collection<PublishedReplica> after(Optional<ChunkId> chunk) {
    return chunk.map(last -> published.tailMap(last, false)).orElse(published).values();
  }

  @Override
  public NavigableMap<ChunkId, PublishedReplica> ofDomains() {
    return published.ofDomains();
  }

  /** Returns this node's replicas of one domain or table, by chunk number. Not to be retained. */
  public NavigableMap<Long, PublishedReplica> ofDomain(DomainName domain) {
    return published.ofDomain(domain);
  }

  @Override
  public void subscribe(ReplicaListener listener) {
    published.subscribe(listener);
  }

  /** Notifies the listeners of a change that a replica's published state does not show. */
  public void changed(ChunkId chunk) {
    published.changed(chunk);
  }

  /** Returns a live view of the chunks whose replica has an actor. It may not be published yet. */
  public Set<ChunkId> active() {
    return Collections.unmodifiableSet(active);
  }

  /** Returns the index over this node's closed replicas; it covers nothing before the start. */
  public SealedKeyIndex keyIndex() {
    return keyIndex;
  }

  @Override
  public List<PublishedReplica> damaged() {
    return published.damaged();
  }

  /** Returns the monitor that keeps compaction from copying entries that are being erased. */
  public Object rewriteLock() {
    return rewriteLock;
  }

  /** Has a chunk with a replica here sealed before it is full, so that it can be compacted. */
  public void requestSeal(ChunkId chunk) {
    toSeal.removeIf(earlier -> replicaOf(earlier).filter(it -> !it.isSealed()).isEmpty());
    toSeal.add(chunk);
    changed(chunk);
  }

  public boolean isSealRequested(ChunkId chunk) {
    return toSeal.contains(chunk);
  }

  public OwnedLogs owned() {
    return owned;
  }

  /** Returns the chunks whose owners have to be woken although their states may not show it. */
  public Set<ChunkId> suspect() {
    return suspect;
  }

  public PeerLogs peerLogs() {
    return peerLogs;
  }

  public Optional<PublishedReplica> ofTable(ChunkId chunk) {
    return replicaOf(chunk).filter(replica -> replica.info().isTable());
  }

  /** Whether the replicas can be read without waiting for a disk. */
  public boolean areInMemory() {
    return self.filter(NodeStore::onDisk).isEmpty();
  }

  /** Returns this node's replica of a chunk, if it can be read without waiting for a disk. */
  public Optional<PublishedReplica> inMemory(ChunkId chunk) {
    return replicaOf(chunk).filter(replica -> areInMemory());
  }

  @Override
  public Optional<PublishedReplica> replicaOf(ChunkId chunk) {
    return Optional.ofNullable(published.get(chunk));
  }

  /** Returns the number of entries whose index fits into the memory; 0 without a store. */
  public long maxEntries() {
    return limit == null ? 0 : limit.maxEntries();
  }
}
