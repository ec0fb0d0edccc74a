package dev.ringo.maintenance.proof;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import dev.ringo.format.DamagedEntryException;
import dev.ringo.replica.ErasedKeys;
import dev.ringo.storage.log.HashTree;
import dev.ringo.storage.log.LeafHashes;
import dev.ringo.proof.ChunkRoot;
import dev.ringo.proof.MerkleTree;
import dev.ringo.proof.ProvenEntry;
import dev.ringo.replica.PublishedCopy;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.replica.LocalCopies;
import dev.ringo.rpc.ControlMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The actor that proves the contents of one node's copies. The first proof of a chunk reads all of
 * it, later ones only the new entries. Keeps 32 bytes for 1,024 entries.
 */
final class ChunkProver {

  /** The name of the actor, the same on every node. */
  static final String NAME = "ringo-prover";

  /** The largest number of values of a key that are proven. */
  static final int MOST = 1000;

  /** The bytes of a message besides its proven entries: roots, addresses. */
  private static final int AROUND_ENTRIES = 16 * 1024;

  /**
   * The bytes of a message that a proven entry takes besides its texts, and a text besides its own.
   */
  private static final int AROUND_ENTRY = 48;

  private static final int AROUND_TEXT = 4;

  /** The bytes to read before another request has its turn. */
  private static final int AT_ONCE = 32 * 1024 * 1024;

  /**
   * A request for the root of a chunk.
   *
   * @param least index up to which the copy must know its log to be committed
   * @param isClosed whether only a closed copy may answer
   * @param earlier an earlier number of entries, since when the log is to be proven to have only
   *     grown; 0 for none
   * @param key the key whose values are to be proven; empty for none
   */
  record Prove(
      ChunkId chunk,
      long least,
      boolean isClosed,
      long earlier,
      byte[] key,
      ActorRef<Proven> replyTo)
      implements ControlMessage {}

  /**
   * A proof.
   *
   * @param created the random number of the domain's creation
   * @param entries in the chunk, up to its seal; 0 if the node cannot answer now
   * @param earlierRoot the root over the earlier entries; empty for none
   * @param mayLack whether a copy that was given up may come back with more entries
   */
  record Proven(
      long created,
      long entries,
      byte[] root,
      byte[] earlierRoot,
      List<byte[]> consistency,
      List<ProvenEntry> values,
      boolean mayLack)
      implements ControlMessage {

    private static final byte[] NOTHING = {};
    private static final Proven NONE =
        new Proven(0, 0, NOTHING, NOTHING, List.of(), List.of(), false);

    ChunkRoot root(long chunk, String before) {
      return ChunkRoot.of(chunk, entries, root, before);
    }
  }

  private record Read(ReplicaId replica, LeafHashes leaves) {}

  private final ActorRef<Prove> self;
  private final LocalCopies copies;
  private final ErasedKeys erased;

  /** The bytes of proven entries in an answer, which has to fit into one message. */
  private final long mostBytes;

  private final Map<ChunkId, Read> read = new HashMap<>();

  private ChunkProver(ActorContext<Prove> context) {
    self = context.getSelf();
    copies = LocalCopies.get(context.getSystem());
    erased = ErasedKeys.get(context.getSystem());
    Config config = context.getSystem().settings().config();
    mostBytes = config.getBytes("akka.remote.artery.advanced.maximum-frame-size") - AROUND_ENTRIES;
  }

  static void start(ActorSystem<?> system) {
    system.systemActorOf(
        Behaviors.supervise(
                Behaviors.<Prove>setup(
                    context -> Behaviors.receiveMessage(new ChunkProver(context)::onProve)))
            .onFailure(SupervisorStrategy.restart()),
        NAME,
        DispatcherSelector.fromConfig("ringo.store.dispatcher"));
  }

  private Behavior<Prove> onProve(Prove ask) {
    read.keySet().removeIf(chunk -> copies.copyOf(chunk).isEmpty());
    Optional<PublishedCopy> found =
        copies
            .copyOf(ask.chunk())
            .filter(copy -> !copy.info().isTable() && copy.answersAlone())
            .filter(copy -> copy.isClosed() || !ask.isClosed())
            .filter(copy -> copy.committed() >= ask.least())
            // Until its damage is repaired, each attempt would read the whole copy in vain.
            .filter(copy -> !copy.stored().isDamaged());
    if (found.isEmpty()) {
      ask.replyTo().tell(Proven.NONE);
      return Behaviors.same();
    }
    PublishedCopy copy = found.get();
    long entries = copy.lastingEntries();
    try {
      if (ask.key().length > 0 && copy.stored().entriesOf(ask.key(), entries, 1).isEmpty()) {
        // Most chunks lack the key, and need not be hashed.
        ask.replyTo()
            .tell(
                new Proven(
                    copy.info().creation(),
                    entries,
                    Proven.NOTHING,
                    Proven.NOTHING,
                    List.of(),
                    List.of(),
                    copy.mayLack()));
        return Behaviors.same();
      }
      LeafHashes leaves = leavesOf(copy);
      long last = entries / HashTree.LEAF * HashTree.LEAF;
      if (leaves.next() <= last) {
        leaves.read(copy.stored(), last, AT_ONCE, batch -> {});
      }
      if (leaves.next() <= last) {
        self.tell(ask);
      } else {
        ask.replyTo().tell(prove(ask, copy, entries, leaves.hashes(copy.stored(), entries)));
      }
    } catch (DamagedEntryException e) {
      // The mender repairs the entry, and then the copy is read again.
      read.remove(ask.chunk());
      ask.replyTo().tell(Proven.NONE);
    }
    return Behaviors.same();
  }

  private LeafHashes leavesOf(PublishedCopy copy) {
    return read.compute(
            copy.info().id(),
            (chunk, known) ->
                known != null && known.replica().equals(copy.replica())
                    ? known
                    : new Read(copy.replica(), new LeafHashes()))
        .leaves();
  }

  private Proven prove(Prove ask, PublishedCopy copy, long entries, MerkleTree.Hashes hashes) {
    boolean hasGrown = ask.earlier() > 0 && ask.earlier() <= entries;
    return new Proven(
        copy.info().creation(),
        entries,
        hashes.over(0, entries),
        hasGrown ? hashes.over(0, ask.earlier()) : Proven.NOTHING,
        hasGrown ? MerkleTree.consistency(hashes, ask.earlier(), entries) : List.of(),
        ask.key().length == 0 ? List.of() : valuesOf(ask.key(), copy, entries, hashes),
        copy.mayLack());
  }

  private List<ProvenEntry> valuesOf(
      byte[] key, PublishedCopy copy, long entries, MerkleTree.Hashes hashes) {
    List<ProvenEntry> values = new ArrayList<>();
    long bytes = 0;
    for (Map.Entry<Long, byte[]> found : copy.stored().entriesOf(key, entries, MOST).entrySet()) {
      if (!erased.without(copy.info(), List.of(found.getValue()), false).isEmpty()) {
        List<byte[]> path = MerkleTree.inclusion(hashes, found.getKey() - 1, entries);
        ProvenEntry value = ProvenEntry.of(found.getKey(), found.getValue(), path);
        bytes += bytesOf(value);
        if (bytes > mostBytes) {
          break;
        }
        values.add(value);
      }
    }
    return values;
  }

  /** Returns about how many bytes a value has as JSON. */
  static int bytesOf(ProvenEntry value) {
    int path = value.path().stream().mapToInt(hash -> hash.length() + AROUND_TEXT).sum();
    return AROUND_ENTRY + value.entry().length() + path;
  }
}
