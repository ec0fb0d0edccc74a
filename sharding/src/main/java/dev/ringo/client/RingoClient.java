package dev.ringo.client;

import akka.Done;
import akka.NotUsed;
import akka.actor.typed.ActorSystem;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.ringo.format.EntryId;
import dev.ringo.maintenance.repair.Scrubber;
import dev.ringo.metadata.CatalogEntry;
import dev.ringo.model.ChunkReplicas;
import dev.ringo.model.ChunkStatus;
import dev.ringo.model.Codec;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.CreateResult;
import dev.ringo.model.DeleteResult;
import dev.ringo.model.DomainEnd;
import dev.ringo.model.EraseResult;
import dev.ringo.model.ErasureReport;
import dev.ringo.model.GetOptions;
import dev.ringo.model.KeysResult;
import dev.ringo.model.LeaveStatus;
import dev.ringo.model.NodeReport;
import dev.ringo.model.NodeStatus;
import dev.ringo.model.PolicyResult;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult;
import dev.ringo.model.RemovalStatus;
import dev.ringo.model.ReplicaCountResult;
import dev.ringo.model.Scan;
import dev.ringo.model.ScanResult;
import dev.ringo.model.Value;
import dev.ringo.model.ValueLimits;
import dev.ringo.model.ValueResult;
import dev.ringo.model.ValuesResult;
import dev.ringo.model.Version;
import dev.ringo.monitoring.ClusterHealth;
import dev.ringo.monitoring.DomainSize;
import dev.ringo.monitoring.LoadReport;
import dev.ringo.monitoring.LoadSpan;
import dev.ringo.retention.PolicyChange;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.ChunkSpan;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.storage.blob.IncomingBlob;
import dev.ringo.storage.blob.SpooledBlob;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The Ringo client for members of its Akka cluster. Requests are retried until their deadline, and
 * retries do not duplicate a put. Expected failures are returned as results; a stage completes
 * exceptionally only where its method documents it. Stages complete on the system's default
 * dispatcher, so run blocking work on a different one. Thread-safe.
 */
public interface RingoClient {

  /**
   * Joins a cluster with an actor system of its own, which reads none of the application's
   * settings. Blocks until a node has answered. The nodes must be able to connect to this process.
   *
   * @param seeds the cluster addresses of some nodes, as {@code HOST:PORT}. Any one is enough
   * @throws IllegalArgumentException if there is no seed, or one is malformed
   * @throws IllegalStateException if no node answers within 30 s, or the cluster refuses the client
   */
  static RingoConnection connect(String... seeds) {
    return connect(ConfigFactory.empty(), seeds);
  }

  /**
   * Like {@link #connect(String...)}, with settings such as {@code ringo.tls.directory}.
   *
   * @param settings only those below {@code ringo} are read
   * @throws com.typesafe.config.ConfigException if one is invalid
   */
  static RingoConnection connect(Config settings, String... seeds) {
    return RingoClientProvider.INSTANCE.connect(settings, List.of(seeds));
  }

  /**
   * Returns the client of an actor system, which must be a member of the cluster. The member need
   * not store replicas.
   *
   * @throws com.typesafe.config.ConfigException if one of its settings cannot work with Ringo
   */
  static RingoClient get(ActorSystem<?> system) {
    return RingoClientProvider.INSTANCE.get(system);
  }

  /**
   * Waits until this member knows a node that stores replicas; until then, requests are refused
   * with {@link dev.ringo.model.Failure.Reason#NO_NODES}. For applications that have just started.
   *
   * @return false if there is no such node in time. Fails with an {@link IllegalStateException} if
   *     the cluster refuses this member's settings
   */
  CompletionStage<Boolean> awaitNodes(Duration timeout);

  /** Whether a majority of the storage nodes responds within the timeout. */
  CompletionStage<Boolean> isReady(Duration timeout);

  /**
   * Whether this member cannot reach a majority of its cluster. A node then reads only the
   * committed values in its own replicas, and the newest ones only if the options {@linkplain
   * GetOptions#allowsStale allow stale results}. All other requests, and reads that find nothing,
   * fail at once with {@link dev.ringo.model.Failure#NO_MAJORITY}.
   */
  default boolean isInMinority() {
    return false;
  }

  /** Returns a domain with bytes as keys and values, without checking whether it exists. */
  default Domain<byte[], byte[]> domain(DomainName name) {
    return domain(name, Codec.bytes(), Codec.bytes());
  }

  /** Returns a domain with bytes as keys and values. The name is encoded as UTF-8. */
  default Domain<byte[], byte[]> domain(String name) {
    return domain(DomainName.of(name));
  }

  /** Returns a typed domain that uses the given codecs, without checking whether it exists. */
  <K, V> Domain<K, V> domain(DomainName name, Codec<K> keys, Codec<V> values);

  /** Returns a domain with bytes as keys and values. The name is encoded as UTF-8. */
  default <K, V> Domain<K, V> domain(String name, Codec<K> keys, Codec<V> values) {
    return domain(DomainName.of(name), keys, values);
  }

  CompletionStage<CreateResult> create(DomainName domain, CreateOptions options);

  /**
   * Permanently deletes a domain and all of its values. Refused with {@link
   * dev.ringo.model.Failure.Reason#LOCKED} under a lock or legal hold.
   */
  CompletionStage<DeleteResult> delete(DomainName domain, Duration timeout);

  /** Permanently deletes a table and all of its keys. */
  CompletionStage<DeleteResult> deleteTable(DomainName table, Duration timeout);

  /**
   * Changes a domain's retention policy. Refused with {@link dev.ringo.model.Failure.Reason#LOCKED}
   * if it would shorten a compliance lock.
   *
   * @param changes the changes to apply; empty to only read the policy
   */
  CompletionStage<PolicyResult> changePolicy(
      DomainName domain, List<PolicyChange> changes, Duration timeout);

  /** Returns the number of replicas that each chunk of a domain or table should have. */
  CompletionStage<ReplicaCountResult> replicaCount(DomainName name, Duration timeout);

  /**
   * Changes the replica count of a domain or table. Completes when the metadata log has committed
   * it. Replicas are then added or removed in the background, which {@link #health} shows. A
   * decrease is refused with {@link dev.ringo.model.Failure.Reason#LOCKED} under a compliance lock
   * or object lock.
   *
   * @param replicas 1 to 100, or for a table {@link dev.ringo.model.TableOptions#ALL_NODES}. Other
   *     counts, and an increase above the number of nodes, are refused with {@link
   *     dev.ringo.model.Failure.Reason#INVALID}
   */
  CompletionStage<ReplicaCountResult> setReplicaCount(
      DomainName name, int replicas, Duration timeout);

  /** Returns a table with bytes as keys and values, without checking whether it exists. */
  default Table<byte[], byte[]> table(DomainName name) {
    return table(name, Codec.bytes(), Codec.bytes());
  }

  /** Returns a table with bytes as keys and values. The name is encoded as UTF-8. */
  default Table<byte[], byte[]> table(String name) {
    return table(DomainName.of(name));
  }

  /** Returns a typed table that uses the given codecs, without checking whether it exists. */
  <K, V> Table<K, V> table(DomainName name, Codec<K> keys, Codec<V> values);

  /** Returns a table with bytes as keys and values. The name is encoded as UTF-8. */
  default <K, V> Table<K, V> table(String name, Codec<K> keys, Codec<V> values) {
    return table(DomainName.of(name), keys, values);
  }

  /**
   * Adds a value under a key, or replaces it in a bucket without versioning. Neither array may
   * change before the stage completes.
   *
   * @param key 1 to 4,096 bytes
   * @param value 0 to {@link ValueLimits#max} bytes; {@link #receive} accepts a blob without
   *     holding it in memory
   */
  CompletionStage<PutResult> put(DomainName domain, byte[] key, byte[] value, PutOptions options);

  /**
   * Adds a value that was spooled with {@link #receive}.
   *
   * @param key 1 to 4,096 bytes
   * @param value is deleted when the stage completes, unless it may still be stored
   */
  CompletionStage<PutResult> put(
      DomainName domain, byte[] key, SpooledBlob value, PutOptions options);

  /** Adds a value from a stream; see {@link Domain#putStream(Object, Source, PutOptions)}. */
  CompletionStage<PutResult> putStream(
      DomainName domain, byte[] key, Source<ByteString, ?> value, PutOptions options);

  ValueLimits limits();

  /**
   * Starts to receive a value of more than {@link ValueLimits#inline} bytes into a file. Its blocks
   * may be sent to the domain's replicas as they are added, but nothing is stored until the value
   * is put. The caller has to put or drop it.
   *
   * @throws IOException if the replicas are in memory, or the file cannot be written
   */
  IncomingBlob receive(DomainName domain) throws IOException;

  /**
   * Streams a value from byte offset {@code from} (inclusive) to {@code to} (exclusive), verifying
   * each block. A blob is read on demand from any replica that has it; the stream fails if none
   * does.
   */
  Source<ByteString, NotUsed> stream(Value value, long from, long to);

  /**
   * Loads a value into memory. For a blob, fails with {@link
   * dev.ringo.model.Failure.Reason#INVALID} if it exceeds {@code ringo.client.max-reply-bytes}, and
   * with {@link dev.ringo.model.Failure.Reason#BUSY} if other reads have used up that budget. Never
   * returns {@code Missing}.
   */
  CompletionStage<ValueResult<byte[]>> bytes(Value value, GetOptions options);

  /** Returns all values of a key. */
  CompletionStage<ValuesResult<Value>> get(DomainName domain, byte[] key, GetOptions options);

  /** Returns the first value of a key: {@code Found} with one value or none, and no cursor. */
  CompletionStage<ValuesResult<Value>> getFirst(DomainName domain, byte[] key, GetOptions options);

  /** Returns the current value of a key, as {@link #getLatest} does. */
  default CompletionStage<ValuesResult<Value>> getOne(
      DomainName domain, byte[] key, GetOptions options) {
    return getLatest(domain, key, options);
  }

  /** Like {@link #getFirst}, for the newest value. A deleted S3 object has none. */
  CompletionStage<ValuesResult<Value>> getLatest(DomainName domain, byte[] key, GetOptions options);

  /** Like {@link #getFirst}, for the key's value with an entry id. */
  CompletionStage<ValuesResult<Value>> getVersion(
      DomainName domain, byte[] key, EntryId id, GetOptions options);

  /**
   * Streams the versions of a key, the oldest first, without reading blobs. Fails with a {@link
   * dev.ringo.model.ReadException} if they cannot be read or may be incomplete.
   *
   * @param after the version after which to begin. If the key no longer has it, the stream fails
   *     with {@link dev.ringo.model.Failure.Reason#INVALID}
   */
  Source<Version, NotUsed> versions(
      DomainName domain, byte[] key, Optional<EntryId> after, GetOptions options);

  /** Fetches the next page of a get. */
  default CompletionStage<ValuesResult<Value>> next(ValuesResult.Cursor cursor) {
    return cursor.next();
  }

  /**
   * Erases all existing values of a key from every replica. Waits for the reachable nodes; the
   * others erase the values when they return. Refused with {@link
   * dev.ringo.model.Failure.Reason#LOCKED} under a lock or legal hold.
   */
  CompletionStage<EraseResult> erase(DomainName domain, byte[] key, Duration timeout);

  /**
   * Like {@link #erase}, but only for the value with an entry id. Concurrent erasures share their
   * work on the nodes. Repeating one succeeds, and counts no value. Fails with {@link
   * dev.ringo.model.Failure.Reason#NO_SUCH_VERSION} if the key has no such value, and with {@link
   * dev.ringo.model.Failure.Reason#INVALID} in a {@code noindex} domain.
   */
  CompletionStage<EraseResult> eraseVersion(
      DomainName domain, byte[] key, EntryId version, Duration timeout);

  /**
   * Returns all erasures, the newest first, with the nodes that have completed them. Fails with a
   * {@link dev.ringo.model.ReadException} if they cannot be read.
   */
  CompletionStage<List<ErasureReport>> erasures(Duration timeout);

  /**
   * Returns a page of a domain's distinct keys, in unsigned lexicographic order.
   *
   * @param prefix only keys with this prefix are returned
   * @param after exclusive lower bound; empty to start at the beginning
   * @param max maximum number of keys, at least 1; a page may be shorter even if more keys follow
   */
  CompletionStage<KeysResult> keys(
      DomainName domain, byte[] prefix, byte[] after, int max, GetOptions options);

  /**
   * Returns a page of the entries of a domain.
   *
   * @param scan the start position, or the continuation of an earlier page
   * @param max maximum number of entries, at least 1; a page may have fewer
   */
  CompletionStage<ScanResult> entries(DomainName domain, Scan scan, int max, GetOptions options);

  /**
   * Completes when a scan that has reached the end of its domain should read again: once there may
   * be new entries, or after a fraction of a second.
   *
   * @param later the continuation of the last page
   */
  CompletionStage<Done> awaitEntries(Scan later);

  /**
   * Makes this node hand over its replicas, leave the cluster, and terminate its actor system. The
   * node keeps running for as long as the hand-over takes, and stays in the cluster if that makes
   * no progress for {@code ringo.leave.stall-timeout}.
   */
  void leave();

  /**
   * Makes the cluster continue without missing nodes, and refuse their data directories forever.
   * Without a majority, all missing nodes must be named, and it takes until 12 seconds after its
   * loss. Fails with a {@link dev.ringo.model.ReadException} that says what prevents it.
   *
   * @param nodes names from {@link ClusterHealth#forgettable}. None, if all nodes are running but
   *     most voters have lost their votes
   * @return false if one of them is not missing; nothing is changed then
   */
  CompletionStage<Boolean> forget(List<String> nodes, Duration timeout);

  /**
   * Makes the offline chunks of a domain or table continue from the replicas on the reachable
   * nodes, which may lack acknowledged writes. Fails with a {@link dev.ringo.model.ReadException}
   * if a node or the metadata log does not respond; some chunks may have changed then.
   *
   * @return the number of those chunks; 0 if none is offline and has such a replica
   */
  CompletionStage<Integer> acceptLoss(DomainName name, Duration timeout);

  /** Returns whether this node is leaving, and the replicas that it must still hand over. */
  LeaveStatus leaveStatus();

  /**
   * Makes all reachable nodes scrub their replicas on disk now: read them, compare them with other
   * replicas, and repair damage.
   */
  void scrub();

  /**
   * Makes the nodes discard the entries of a domain that a scrub has found damaged in all replicas,
   * so that their chunks can be copied again. This is final: reads then behave as if they had never
   * been written. Completes when the nodes were asked; see {@link #scrubStatus}. Fails with a
   * {@link dev.ringo.model.ReadException} if the domain does not exist, a node is missing, or a
   * recovery is unconfirmed.
   */
  CompletionStage<Done> discardDamage(DomainName name, Duration timeout);

  /** Returns whether deletion, erasure and expiry are paused. Sends no request. */
  RemovalStatus removalStatus();

  /**
   * Declares the nodes' clocks to be right after they jumped, so that values expire and locks end
   * by them. Returns false if no majority responds within four seconds. Never fails.
   */
  CompletionStage<Boolean> confirmTime();

  /**
   * Resumes the removal of data, which pauses when a majority of the voters is forgotten. First
   * repeat the locks and holds that may have been lost. Returns false if no majority confirms it in
   * time. Idempotent, and never fails.
   */
  CompletionStage<Boolean> confirmRecovery(Duration timeout);

  /** Returns the progress of scrubbing, in ring order; only nodes with replicas on disk answer. */
  CompletionStage<List<NodeReport<Scrubber.Progress>>> scrubStatus(Duration timeout);

  /**
   * Returns a page of the domains after a name, in the order of the names' bytes; empty if there
   * are no more. A domain that was created a moment ago may be missing.
   *
   * @param max maximum number of domains, at least 1; a page has at most 500
   * @return fails with an {@link IllegalStateException} if no storage node responds in time
   */
  CompletionStage<List<CatalogEntry>> domains(
      Optional<DomainName> after, int max, Duration timeout);

  /**
   * Returns the sizes of the domains after a name, up to {@code last}, in the order of the names'
   * bytes. Omits domains without a replica on the nodes that respond in time.
   */
  CompletionStage<Map<DomainName, DomainSize>> sizes(
      Optional<DomainName> after, DomainName last, Duration timeout);

  /**
   * Returns where the domains of a page of {@link #domains} end, with one request per node and
   * without activating their owners. Omits tables, and domains whose replicas differ. The result is
   * empty if a node does not respond in time, or this member stores no replicas. Never fails.
   */
  CompletionStage<Map<DomainName, DomainEnd>> ends(List<CatalogEntry> domains, Duration timeout);

  /** Returns the nodes in ring order, then those that are joining or leaving. */
  CompletionStage<List<NodeStatus>> nodes(Duration timeout);

  /** Returns the node of this process; empty if it stores no replicas. */
  CompletionStage<Optional<NodeStatus>> thisNode(Duration timeout);

  /** Returns a node's report of its replicas; empty if the node is not a member. */
  CompletionStage<Optional<NodeReport<List<ChunkStatus>>>> replicaReport(
      NodeId node, Duration timeout);

  /** Returns the replicas of a chunk; none if no node that responds in time has one. */
  CompletionStage<ChunkReplicas> replicasOf(ChunkId chunk, Duration timeout);

  /** Returns the replicas of a domain's chunks on all nodes that respond in time. */
  default CompletionStage<List<ChunkStatus>> replicasOf(DomainName domain, Duration timeout) {
    return replicasOf(domain, ChunkSpan.ALL, timeout);
  }

  /** Returns the replicas of some of a domain's chunks on all nodes that respond in time. */
  CompletionStage<List<ChunkStatus>> replicasOf(
      DomainName domain, ChunkSpan chunks, Duration timeout);

  /**
   * Returns the puts and gets that each node received from clients in its most recent completed
   * intervals, in ring order.
   *
   * @param spans number of intervals, from 1 to {@link LoadSpan#retained}
   */
  CompletionStage<List<NodeReport<LoadReport>>> load(LoadSpan span, int spans, Duration timeout);

  /** Returns the cluster's health, based on the reports of the nodes that respond in time. */
  CompletionStage<ClusterHealth> health(Duration timeout);

  /**
   * Returns the buckets in which anybody may read something over S3, as far as this member knows.
   */
  default List<DomainName> publicBuckets() {
    return List.of();
  }
}
