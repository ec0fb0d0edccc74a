package dev.ringo.maintenance.repair;

import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.Placeholder;
import dev.ringo.metadata.view.NodeRpc;
import dev.ringo.replica.read.ReplicaReader;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replica.store.StoreHealth;
import dev.ringo.replication.Batch;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.storage.log.HashTree;
import dev.ringo.storage.log.LeafHashes;
import java.time.Duration;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The comparison of a replica, after its scrub, with another replica: first by the hash trees over
 * their logs, then, where these differ, entry by entry. Blocks its thread.
 *
 * @param read the hashes of this node's replica
 * @param published the replicas of this node
 */
record ReplicaComparison(
    ChunkId chunk,
    LeafHashes read,
    Map<ChunkId, PublishedReplica> published,
    NodeRpc rpc,
    StoreHealth health) {

  private static final Logger LOG = LoggerFactory.getLogger(ReplicaComparison.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** Compares everything if the other replica was read as far, otherwise only full leaves. */
  void compareWith(ReplicaId other) {
    long all = read.next() - 1;
    Optional<HashTree> tree = treeUpTo(all);
    Optional<Scrubber.Hashes> root = tree.flatMap(local -> ask(other, all, local.top()));
    boolean isComplete = root.filter(hashes -> !hashes.hashes().isEmpty()).isPresent();
    long common = Math.min(all, root.map(this::commonWith).orElse(all));
    long upTo = isComplete ? all : common / HashTree.LEAF * HashTree.LEAF;
    Iterator<Integer> leaves =
        (isComplete ? tree : treeUpTo(upTo))
            .map(local -> local.differingLeaves(node -> hashesBelow(node, local, other, upTo)))
            .orElse(List.of())
            .iterator();
    boolean isResponsive = true;
    while (isResponsive && leaves.hasNext()) {
      isResponsive = compareLeaf(other, (long) leaves.next() * HashTree.LEAF + 1, upTo);
    }
  }

  private Optional<HashTree> treeUpTo(long index) {
    return localUpTo(index).flatMap(local -> read.tree(local.stored(), index));
  }

  /** Returns this node's replica, if it has an entry at an index. */
  private Optional<PublishedReplica> localUpTo(long index) {
    return Optional.ofNullable(published.get(chunk))
        .filter(local -> index > 0 && index <= local.log().last());
  }

  /** Returns the index up to which both replicas were read and have the same log. */
  private long commonWith(Scrubber.Hashes other) {
    long common = localUpTo(1).map(local -> local.log().commonWith(other.log())).orElse(0L);
    return Math.min(other.covered(), common);
  }

  private Optional<Scrubber.Hashes> ask(ReplicaId other, long upTo, HashTree.Node node) {
    return localUpTo(upTo)
        .flatMap(
            local ->
                rpc.<Scrubber.Command, Scrubber.Hashes>await(
                    other.node(),
                    Scrubber.NAME,
                    replyTo ->
                        new Scrubber.GetHashes(
                            other,
                            chunk,
                            local.log().positionAt(upTo),
                            node.level(),
                            node.number(),
                            replyTo),
                    TIMEOUT));
  }

  /**
   * Returns the other replica's hashes below a tree node. If it returns none, the subtree is
   * treated as equal.
   */
  private List<byte[]> hashesBelow(HashTree.Node node, HashTree local, ReplicaId other, long upTo) {
    return ask(other, upTo, node)
        .map(Scrubber.Hashes::hashes)
        .filter(hashes -> !hashes.isEmpty())
        .orElseGet(() -> local.childrenOf(node));
  }

  /**
   * Compares the entries of a leaf; returns false if the other replica does not answer any more.
   */
  private boolean compareLeaf(ReplicaId other, long first, long upTo) {
    long last = Math.min(upTo, first + HashTree.LEAF - 1);
    for (long next = first; next <= last; ) {
      Optional<List<Batch>> batches = fetch(rpc, other, chunk, next, last);
      if (batches.isEmpty()) {
        return false;
      }
      // The other node itself finds the entries that are damaged in its replica.
      next++;
      for (Batch batch : batches.get()) {
        for (long index = batch.first(); index <= batch.last(); index++) {
          compare(other, batch, index);
        }
        next = batch.last() + 1;
      }
    }
    return true;
  }

  /** Fetches a prefix of the entries between two indexes; empty if there is no reply. */
  static Optional<List<Batch>> fetch(
      NodeRpc rpc, ReplicaId replica, ChunkId chunk, long from, long upTo) {
    return rpc.<ReplicaReader.Command, ReplicaReader.Fetched>await(
            replica.node(),
            ReplicaReader.NAME,
            replyTo -> new ReplicaReader.Fetch(replica, chunk, from, upTo, replyTo),
            TIMEOUT)
        .map(ReplicaReader.Fetched::intact);
  }

  private void compare(ReplicaId other, Batch theirs, long index) {
    localUpTo(index)
        .filter(local -> local.log().epochAt(index).equals(theirs.epoch()))
        .ifPresent(local -> compare(local, other, theirs, index));
  }

  private void compare(PublishedReplica local, ReplicaId other, Batch theirs, long index) {
    try {
      byte[] localBytes = local.stored().read(index, index, 1).get(0).bytes();
      byte[] remoteBytes = theirs.between(index, index).bytes();
      if (!Arrays.equals(hash(localBytes), hash(remoteBytes))) {
        health.recordMismatch();
        LOG.error(
            "Entry {} of {} chunk {} is intact in replicas {} and {} but differs between"
                + " them: one was overwritten",
            index,
            local.info().domain(),
            local.info().number(),
            local.replica(),
            other);
      }
    } catch (DamagedEntryException e) {
      LOG.debug("entry {} needs repair: {}", index, e.getMessage());
    }
  }

  /** Returns a hash of an entry that is unaffected by erasure. */
  private static byte[] hash(byte[] entry) {
    return Placeholder.hash(entry, 0, entry.length);
  }
}
