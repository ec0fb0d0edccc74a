package dev.ringo.client;

import akka.NotUsed;
import akka.actor.typed.ActorSystem;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import dev.ringo.catalog.CatalogEntry;
import dev.ringo.catalog.RuleChange;
import dev.ringo.codec.Codec;
import dev.ringo.health.ClusterHealth;
import dev.ringo.health.DomainSize;
import dev.ringo.load.LoadReport;
import dev.ringo.load.LoadSpan;
import dev.ringo.mend.Scrubber;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.request.Failure;
import dev.ringo.request.GetOptions;
import dev.ringo.request.ValueLimits;
import dev.ringo.request.ValueResult;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.table.Table;
import dev.ringo.value.IncomingValue;
import dev.ringo.value.SpooledValue;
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
public abstract class RingoClient {

  /**
   * Returns the client of an actor system, which must be a member of the cluster. The member need
   * not store copies.
   */
  public static RingoClient get(ActorSystem<?> system) {
    return ClusterClient.get(system);
  }

  /**
   * Waits until this member knows a node that stores copies; until then, requests are refused with
   * {@link Failure.Reason#NO_NODES}. For applications that have just started.
   *
   * @return false if there is no such node in time
   */
  public abstract CompletionStage<Boolean> awaitNodes(Duration timeout);

  /** Whether a majority of the nodes with copies answers this member in time. */
  public abstract CompletionStage<Boolean> isReady(Duration timeout);

  /** Returns a domain with bytes as keys and values, without checking whether it exists. */
  public final Domain<byte[], byte[]> domain(DomainName name) {
    return domain(name, Codec.bytes(), Codec.bytes());
  }

  /** Returns the domain whose name is this text in UTF-8. */
  public final Domain<byte[], byte[]> domain(String name) {
    return domain(DomainName.of(name));
  }

  /** Returns a domain with keys and values of an application's own types. */
  public final <K, V> Domain<K, V> domain(DomainName name, Codec<K> keys, Codec<V> values) {
    GetOptions gets = GetOptions.within(Duration.ofSeconds(30));
    return new Domain<>(
        new DomainReader<>(this, name, keys, values, gets, Optional.empty()),
        PutOptions.within(Duration.ofSeconds(10)));
  }

  /** Returns the domain whose name is this text in UTF-8. */
  public final <K, V> Domain<K, V> domain(String name, Codec<K> keys, Codec<V> values) {
    return domain(DomainName.of(name), keys, values);
  }

  public abstract CompletionStage<CreateResult> create(DomainName domain, CreateOptions options);

  /** Deletes a domain with all of its values, for good. */
  public final CompletionStage<DeleteResult> delete(DomainName domain, Duration timeout) {
    return delete(domain, false, timeout);
  }

  /** Deletes a table with all of its keys, for good. */
  public final CompletionStage<DeleteResult> deleteTable(DomainName table, Duration timeout) {
    return delete(table, true, timeout);
  }

  /**
   * Changes the rules of a domain: how long its values are kept, and which must not be removed.
   *
   * @param changes empty to only read the rules
   */
  public abstract CompletionStage<RulesResult> changeRules(
      DomainName domain, List<RuleChange> changes, Duration timeout);

  protected abstract CompletionStage<DeleteResult> delete(
      DomainName name, boolean isTable, Duration timeout);

  /**
   * Returns the parameters of a domain's newest chunk, with its internal name. Fails with a {@link
   * dev.ringo.request.ReadException}.
   */
  protected abstract CompletionStage<ChunkInfo> newestChunk(DomainName domain, Duration timeout);

  /**
   * Returns the place behind the first entry of a scan if no retry can read this entry; empty if a
   * copy may have it.
   */
  protected abstract CompletionStage<Optional<ScanCursor>> behindLost(
      DomainName domain, ScanCursor from, Duration timeout);

  /** Returns a table with bytes as keys and values, without checking whether it exists. */
  public final Table<byte[], byte[]> table(DomainName name) {
    return table(name, Codec.bytes(), Codec.bytes());
  }

  /** Returns the table whose name is this text in UTF-8. */
  public final Table<byte[], byte[]> table(String name) {
    return table(DomainName.of(name));
  }

  /** Returns a table with keys and values of an application's own types. */
  public abstract <K, V> Table<K, V> table(DomainName name, Codec<K> keys, Codec<V> values);

  /** Returns the table whose name is this text in UTF-8. */
  public final <K, V> Table<K, V> table(String name, Codec<K> keys, Codec<V> values) {
    return table(DomainName.of(name), keys, values);
  }

  /**
   * Adds a value under a key. Neither array may change before the stage completes.
   *
   * @param key 1 to 4,096 bytes
   * @param value 0 to {@link ValueLimits#max} bytes; {@link #receive} takes a large value without
   *     holding it in memory
   */
  public abstract CompletionStage<PutResult> put(
      DomainName domain, byte[] key, byte[] value, PutOptions options);

  /**
   * Adds a value that this node received.
   *
   * @param key 1 to 4,096 bytes
   * @param value is deleted when the stage completes, unless it may still be stored
   */
  public abstract CompletionStage<PutResult> put(
      DomainName domain, byte[] key, SpooledValue value, PutOptions options);

  public abstract ValueLimits limits();

  /**
   * Starts to receive a value of more than {@link ValueLimits#inline} bytes into a file.
   *
   * @throws IOException if this node has no disk, or cannot write to it
   */
  public abstract IncomingValue receive() throws IOException;

  /**
   * Streams the bytes of a value from {@code from} to before {@code to}, and checks each block.
   * Reads a large value on demand, from any copy that has it; fails if none has.
   */
  public abstract Source<ByteString, NotUsed> stream(Value value, long from, long to);

  /**
   * Returns the bytes of a value in memory. Fetches a large value if {@code
   * ringo.client.max-reply-bytes} has room for it. Never {@code Missing}.
   */
  public abstract CompletionStage<ValueResult<byte[]>> bytes(Value value, GetOptions options);

  /** Returns all values of a key. */
  public abstract CompletionStage<ValuesResult<Value>> get(
      DomainName domain, byte[] key, GetOptions options);

  /** Returns the first value of a key: {@code Found} with one value or none, and no cursor. */
  public abstract CompletionStage<ValuesResult<Value>> getOne(
      DomainName domain, byte[] key, GetOptions options);

  /** Continues a get whose answer had more values. */
  public final CompletionStage<ValuesResult<Value>> next(ValuesResult.Cursor cursor) {
    return cursor.next();
  }

  /**
   * Erases all values of a key that were put before, from every copy on every node. Waits for the
   * nodes that answer; the others erase them when they return.
   */
  public abstract CompletionStage<EraseResult> erase(
      DomainName domain, byte[] key, Duration timeout);

  /**
   * Returns all erasures, the newest first, with the nodes that have completed them. Fails with a
   * {@link dev.ringo.request.ReadException} if they cannot be read.
   */
  public abstract CompletionStage<List<ErasureReport>> erasures(Duration timeout);

  /**
   * Returns a page of a domain's keys, each once, in the order of their unsigned bytes.
   *
   * @param prefix the first bytes of the keys
   * @param after the key before the first one; empty for the start
   * @param most keys, at least 1; a page may have fewer although more follow
   */
  public abstract CompletionStage<KeysResult> keys(
      DomainName domain, byte[] prefix, byte[] after, int most, GetOptions options);

  /**
   * Returns a page of the entries of a domain.
   *
   * @param scan the place to begin at, or the rest of an earlier page
   * @param most entries, at least 1; a page may have fewer
   */
  public abstract CompletionStage<ScanResult> entries(
      DomainName domain, Scan scan, int most, GetOptions options);

  /** Makes this node hand over its copies, leave the cluster, and terminate its actor system. */
  public abstract void leave();

  /**
   * Makes the cluster continue without a missing node, even if most members are missing. If the
   * node returns, it joins again with its data.
   *
   * @param node the name of one of the missing nodes of {@link #health}
   * @return false if no node with that name is missing
   */
  public abstract CompletionStage<Boolean> forget(String node, Duration timeout);

  /** Returns whether this node is leaving, and the copies that it must still hand over. */
  public abstract LeaveStatus leaveStatus();

  /**
   * Makes all reachable nodes scrub their copies on disk now: read them, compare them with other
   * copies, and repair damage.
   */
  public abstract void scrub();

  /** Returns the progress of scrubbing, in ring order; only nodes with copies on disk answer. */
  public abstract CompletionStage<List<NodeReport<Scrubber.Progress>>> scrubStatus(
      Duration timeout);

  /**
   * Returns a page of the domains after a name, in the order of the names' bytes; empty if there
   * are no more. A domain that was created a moment ago may be missing.
   *
   * @param most at least 1; a page has at most 500
   * @return fails with an {@link IllegalStateException} if no node that has the list answers in
   *     time
   */
  public abstract CompletionStage<List<CatalogEntry>> domains(
      Optional<DomainName> after, int most, Duration timeout);

  /**
   * Returns the sizes of the domains after a name, up to {@code last}, in the order of the names'
   * bytes. Omits domains without a copy on the nodes that answer in time.
   */
  public abstract CompletionStage<Map<DomainName, DomainSize>> sizes(
      Optional<DomainName> after, DomainName last, Duration timeout);

  /** Returns the nodes in ring order, then those that are joining or leaving. */
  public abstract CompletionStage<List<NodeStatus>> nodes(Duration timeout);

  /** Returns the node of this process; empty if it stores no copies. */
  public abstract CompletionStage<Optional<NodeStatus>> thisNode(Duration timeout);

  /** Returns the copies on a node; empty if it is not a member or does not answer in time. */
  public final CompletionStage<List<ChunkStatus>> copiesOn(NodeId node, Duration timeout) {
    return askForCopies(node, timeout)
        .thenApply(member -> member.flatMap(NodeReport::report).orElse(List.of()));
  }

  /** Returns a node's report of its copies; empty if the node is not a member. */
  public abstract CompletionStage<Optional<NodeReport<List<ChunkStatus>>>> askForCopies(
      NodeId node, Duration timeout);

  /** Returns the copies of a chunk; none if no node that answers in time has one. */
  public abstract CompletionStage<ChunkCopies> copiesOf(ChunkId chunk, Duration timeout);

  /** Returns the copies of a domain's chunks on all nodes that answer in time. */
  public abstract CompletionStage<List<ChunkStatus>> copiesOf(DomainName domain, Duration timeout);

  /**
   * Returns the puts and gets that each node took from clients in its last completed time spans, in
   * ring order.
   *
   * @param spans from 1 to {@link LoadSpan#most}
   */
  public abstract CompletionStage<List<NodeReport<LoadReport>>> load(
      LoadSpan span, int spans, Duration timeout);

  /** Returns the cluster's health by the reports of the nodes that answer in time. */
  public abstract CompletionStage<ClusterHealth> health(Duration timeout);
}
