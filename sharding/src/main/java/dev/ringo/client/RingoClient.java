package dev.ringo.client;

import akka.NotUsed;
import akka.actor.typed.ActorSystem;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import dev.ringo.catalog.CatalogEntry;
import dev.ringo.retention.RuleChange;
import dev.ringo.monitoring.ClusterHealth;
import dev.ringo.monitoring.DomainSize;
import dev.ringo.monitoring.LoadReport;
import dev.ringo.monitoring.LoadSpan;
import dev.ringo.maintenance.repair.Scrubber;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.storage.blob.IncomingValue;
import dev.ringo.storage.blob.SpooledValue;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The client of Ringo for members of its Akka cluster. Requests are retried until their deadline,
 * and a retried put stores one entry. Stages complete with a result, also after failures that a
 * caller can meet, unless their method names an exception. They complete on the system's default
 * dispatcher, so blocking work belongs on another one. Thread-safe.
 */
public interface RingoClient {

  /**
   * Returns the client of an actor system, which must be a member of the cluster. The member need
   * not store copies.
   */
  static RingoClient get(ActorSystem<?> system) {
    return RingoClientProvider.INSTANCE.get(system);
  }

  /**
   * Waits until this member knows a node that stores copies; until then, requests are refused with
   * {@link Failure.Reason#NO_NODES}. For applications that have just started.
   *
   * @return false if there is no such node in time
   */
  CompletionStage<Boolean> awaitNodes(Duration timeout);

  /** Whether a majority of the nodes with copies answers this member in time. */
  CompletionStage<Boolean> isReady(Duration timeout);

  /** Returns a domain with bytes as keys and values, without checking whether it exists. */
  default Domain<byte[], byte[]> domain(DomainName name) {
    return domain(name, Codec.bytes(), Codec.bytes());
  }

  /** Returns the domain whose name is this text in UTF-8. */
  default Domain<byte[], byte[]> domain(String name) {
    return domain(DomainName.of(name));
  }

  /** Returns a domain with keys and values of an application's own types. */
  <K, V> Domain<K, V> domain(DomainName name, Codec<K> keys, Codec<V> values);

  /** Returns the domain whose name is this text in UTF-8. */
  default <K, V> Domain<K, V> domain(String name, Codec<K> keys, Codec<V> values) {
    return domain(DomainName.of(name), keys, values);
  }

  CompletionStage<CreateResult> create(DomainName domain, CreateOptions options);

  /** Deletes a domain with all of its values, for good. */
  CompletionStage<DeleteResult> delete(DomainName domain, Duration timeout);

  /** Deletes a table with all of its keys, for good. */
  CompletionStage<DeleteResult> deleteTable(DomainName table, Duration timeout);

  /**
   * Changes the rules of a domain: how long its values are kept, and which must not be removed.
   *
   * @param changes empty to only read the rules
   */
  CompletionStage<RulesResult> changeRules(
      DomainName domain, List<RuleChange> changes, Duration timeout);

  /** Returns a table with bytes as keys and values, without checking whether it exists. */
  default Table<byte[], byte[]> table(DomainName name) {
    return table(name, Codec.bytes(), Codec.bytes());
  }

  /** Returns the table whose name is this text in UTF-8. */
  default Table<byte[], byte[]> table(String name) {
    return table(DomainName.of(name));
  }

  /** Returns a table with keys and values of an application's own types. */
  <K, V> Table<K, V> table(DomainName name, Codec<K> keys, Codec<V> values);

  /** Returns the table whose name is this text in UTF-8. */
  default <K, V> Table<K, V> table(String name, Codec<K> keys, Codec<V> values) {
    return table(DomainName.of(name), keys, values);
  }

  /**
   * Adds a value under a key. Neither array may change before the stage completes.
   *
   * @param key 1 to 4,096 bytes
   * @param value 0 to {@link ValueLimits#max} bytes; {@link #receive} takes a large value without
   *     holding it in memory
   */
  CompletionStage<PutResult> put(
      DomainName domain, byte[] key, byte[] value, PutOptions options);

  /**
   * Adds a value that this node received.
   *
   * @param key 1 to 4,096 bytes
   * @param value is deleted when the stage completes, unless it may still be stored
   */
  CompletionStage<PutResult> put(
      DomainName domain, byte[] key, SpooledValue value, PutOptions options);

  ValueLimits limits();

  /**
   * Starts to receive a value of more than {@link ValueLimits#inline} bytes into a file.
   *
   * @throws IOException if this node has no disk, or cannot write to it
   */
  IncomingValue receive() throws IOException;

  /**
   * Streams the bytes of a value from {@code from} to before {@code to}, and checks each block.
   * Reads a large value on demand, from any copy that has it; fails if none has.
   */
  Source<ByteString, NotUsed> stream(Value value, long from, long to);

  /**
   * Returns the bytes of a value in memory. Fetches a large value if {@code
   * ringo.client.max-reply-bytes} has room for it. Never {@code Missing}.
   */
  CompletionStage<ValueResult<byte[]>> bytes(Value value, GetOptions options);

  /** Returns all values of a key. */
  CompletionStage<ValuesResult<Value>> get(
      DomainName domain, byte[] key, GetOptions options);

  /** Returns the first value of a key: {@code Found} with one value or none, and no cursor. */
  CompletionStage<ValuesResult<Value>> getOne(
      DomainName domain, byte[] key, GetOptions options);

  /** Continues a get whose answer had more values. */
  default CompletionStage<ValuesResult<Value>> next(ValuesResult.Cursor cursor) {
    return cursor.next();
  }

  /**
   * Erases all values of a key that were put before, from every copy on every node. Waits for the
   * nodes that answer; the others erase them when they return.
   */
  CompletionStage<EraseResult> erase(
      DomainName domain, byte[] key, Duration timeout);

  /**
   * Returns all erasures, the newest first, with the nodes that have completed them. Fails with a
   * {@link dev.ringo.client.ReadException} if they cannot be read.
   */
  CompletionStage<List<ErasureReport>> erasures(Duration timeout);

  /**
   * Returns a page of a domain's keys, each once, in the order of their unsigned bytes.
   *
   * @param prefix the first bytes of the keys
   * @param after the key before the first one; empty for the start
   * @param most keys, at least 1; a page may have fewer although more follow
   */
  CompletionStage<KeysResult> keys(
      DomainName domain, byte[] prefix, byte[] after, int most, GetOptions options);

  /**
   * Returns a page of the entries of a domain.
   *
   * @param scan the place to begin at, or the rest of an earlier page
   * @param most entries, at least 1; a page may have fewer
   */
  CompletionStage<ScanResult> entries(
      DomainName domain, Scan scan, int most, GetOptions options);

  /** Makes this node hand over its copies, leave the cluster, and terminate its actor system. */
  void leave();

  /**
   * Makes the cluster continue without a missing node, even if most members are missing. If the
   * node returns, it joins again with its data.
   *
   * @param node the name of one of the missing nodes of {@link #health}
   * @return false if no node with that name is missing
   */
  CompletionStage<Boolean> forget(String node, Duration timeout);

  /** Returns whether this node is leaving, and the copies that it must still hand over. */
  LeaveStatus leaveStatus();

  /**
   * Makes all reachable nodes scrub their copies on disk now: read them, compare them with other
   * copies, and repair damage.
   */
  void scrub();

  /** Returns the progress of scrubbing, in ring order; only nodes with copies on disk answer. */
  CompletionStage<List<NodeReport<Scrubber.Progress>>> scrubStatus(
      Duration timeout);

  /**
   * Returns a page of the domains after a name, in the order of the names' bytes; empty if there
   * are no more. A domain that was created a moment ago may be missing.
   *
   * @param most at least 1; a page has at most 500
   * @return fails with an {@link IllegalStateException} if no node that has the list answers in
   *     time
   */
  CompletionStage<List<CatalogEntry>> domains(
      Optional<DomainName> after, int most, Duration timeout);

  /**
   * Returns the sizes of the domains after a name, up to {@code last}, in the order of the names'
   * bytes. Omits domains without a copy on the nodes that answer in time.
   */
  CompletionStage<Map<DomainName, DomainSize>> sizes(
      Optional<DomainName> after, DomainName last, Duration timeout);

  /** Returns the nodes in ring order, then those that are joining or leaving. */
  CompletionStage<List<NodeStatus>> nodes(Duration timeout);

  /** Returns the node of this process; empty if it stores no copies. */
  CompletionStage<Optional<NodeStatus>> thisNode(Duration timeout);

  /** Returns the copies on a node; empty if it is not a member or does not answer in time. */
  default CompletionStage<List<ChunkStatus>> copiesOn(NodeId node, Duration timeout) {
    return askForCopies(node, timeout)
        .thenApply(member -> member.flatMap(NodeReport::report).orElse(List.of()));
  }

  /** Returns a node's report of its copies; empty if the node is not a member. */
  CompletionStage<Optional<NodeReport<List<ChunkStatus>>>> askForCopies(
      NodeId node, Duration timeout);

  /** Returns the copies of a chunk; none if no node that answers in time has one. */
  CompletionStage<ChunkCopies> copiesOf(ChunkId chunk, Duration timeout);

  /** Returns the copies of a domain's chunks on all nodes that answer in time. */
  CompletionStage<List<ChunkStatus>> copiesOf(DomainName domain, Duration timeout);

  /**
   * Returns the puts and gets that each node took from clients in its last completed time spans, in
   * ring order.
   *
   * @param spans from 1 to {@link LoadSpan#most}
   */
  CompletionStage<List<NodeReport<LoadReport>>> load(
      LoadSpan span, int spans, Duration timeout);

  /** Returns the cluster's health by the reports of the nodes that answer in time. */
  CompletionStage<ClusterHealth> health(Duration timeout);
}
