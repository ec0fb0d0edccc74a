package dev.ringo.testkit.simulation;

import dev.ringo.metadata.image.ClusterRecord;
import dev.ringo.metadata.image.Incarnation;
import dev.ringo.metadata.image.MetadataRecord;
import dev.ringo.metadata.image.Token;
import dev.ringo.metadata.image.TokenRecord;
import dev.ringo.metadata.image.VoterId;
import dev.ringo.metadata.log.MetadataReplica;
import dev.ringo.metadata.log.MetadataSnapshot;
import dev.ringo.metadata.log.ProposalOutcome;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.RingPosition;
import dev.ringo.ring.StoreId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/** Checks the safety of the metadata log after every step of a {@link MetadataWorld}. */
final class MetadataLedger {

  private static final Duration TIMEOUT = Duration.ofSeconds(8);

  /** What all members together have seen of one incarnation. */
  private static final class History {
    final NavigableMap<Long, MetadataSnapshot> snapshots = new TreeMap<>();
    final Map<Integer, VoterId> leaders = new HashMap<>();
    final Map<MetadataRecord, Long> offsets = new HashMap<>();
  }

  private final Map<Incarnation, History> histories = new HashMap<>();
  private final Map<MetadataNode, MetadataSnapshot> lastSeen = new HashMap<>();
  private final Set<MetadataRecord> proposed = new HashSet<>();
  private final Set<MetadataRecord> applied = new HashSet<>();
  private final Set<MetadataRecord> refused = new HashSet<>();

  /** A callback cannot throw, so it leaves its finding for the next check. */
  private final List<String> violations = new ArrayList<>();

  /** The nodes that run on copies, and so may have histories of their own. */
  private final Set<MetadataNode> restored = new HashSet<>();

  private int offers;
  private final ErasureRaces erasures = new ErasureRaces();

  private History historyOf(Incarnation incarnation) {
    return histories.computeIfAbsent(incarnation, any -> new History());
  }

  /** Proposes a record that no other proposal has: it forgets a store that never existed. */
  CompletionStage<ProposalOutcome> propose(MetadataReplica replica) {
    StoreId unique = new StoreId(new NodeId(new RingPosition(0, 0)), proposed.size());
    MetadataRecord record = new ClusterRecord.ForgetStores(List.of(unique));
    proposed.add(record);
    return replica
        .propose(record, TIMEOUT)
        .thenApply(
            outcome -> {
              if (outcome == ProposalOutcome.APPLIED) {
                expect(
                    replica.current().cluster().forgotten().contains(unique),
                    "a member reads its own writes");
              } else if (outcome != ProposalOutcome.UNKNOWN) {
                refused.add(record);
                expect(!applied.contains(record), "an applied record is not refused");
              }
              return outcome;
            });
  }

  /** Offers a first token that no other member has, as each node with tokens on does. */
  void enableTokens(MetadataReplica replica) {
    Token offer = new Token("offer " + ++offers, Token.Rights.ALL, 0, 0, 0, 0);
    replica.propose(new TokenRecord.EnableTokens(Optional.of(offer)), TIMEOUT);
  }

  void eraseOrHold(MetadataReplica replica) {
    replica.propose(erasures.next(replica.current().image()), TIMEOUT);
  }

  CompletionStage<Boolean> sync(MetadataReplica replica) {
    Incarnation incarnation = replica.current().incarnation();
    long committed = historyOf(incarnation).snapshots.lastKey();
    return replica
        .sync(TIMEOUT)
        .thenApply(
            isSynced -> {
              MetadataSnapshot now = replica.current();
              expect(
                  !isSynced
                      || !now.incarnation().equals(incarnation)
                      || now.position().offset() >= committed,
                  "a read has all earlier commits");
              return isSynced;
            });
  }

  void onApplied(Incarnation incarnation, long offset, MetadataRecord record) {
    if (proposed.contains(record)) {
      applied.add(record);
      expect(!refused.contains(record), "a refused record is not applied");
      expect(
          historyOf(incarnation).offsets.computeIfAbsent(record, any -> offset) == offset,
          "a record is applied once");
    }
  }

  /** Drops the record of all histories, for a fault that forks the log. */
  void allowDivergence() {
    histories.clear();
  }

  /** Allows a copy to shrink, after a crash has lost its pending writes. */
  void onLostTail(MetadataNode node) {
    lastSeen.remove(node);
  }

  void onDamage(MetadataNode node) {
    lastSeen.remove(node);
    restored.remove(node);
  }

  void onRestore(MetadataNode node) {
    restored.add(node);
  }

  private void expect(boolean holds, String invariant) {
    if (!holds) {
      violations.add(invariant);
    }
  }

  void check(MetadataNode node) {
    Violation.unless(violations.isEmpty(), "requests are linearizable", violations, node);
    MetadataSnapshot now = node.replica().current();
    History history = restored.contains(node) ? new History() : historyOf(now.incarnation());
    node.replica()
        .status()
        .ifPresent(
            status ->
                Violation.unless(
                    history
                        .leaders
                        .computeIfAbsent(status.end().term(), any -> status.leader())
                        .equals(status.leader()),
                    "a term has one leader",
                    node));
    MetadataSnapshot before = lastSeen.put(node, now);
    if (!now.equals(before)) {
      long offset = now.position().offset();
      Violation.unless(
          history.snapshots.computeIfAbsent(offset, any -> now).equals(now),
          "an incarnation has one history",
          node);
      Violation.unless(before == null || succeeds(now, before), "a copy only grows", node);
      if (before != null && now.incarnation().equals(before.incarnation())) {
        ErasureRaces.check(before.image(), now.image(), node);
      }
      Violation.unless(
          before == null || keepsFirstToken(now, before),
          "an incarnation has one first token",
          node);
    }
  }

  private static boolean keepsFirstToken(MetadataSnapshot now, MetadataSnapshot before) {
    return !now.incarnation().equals(before.incarnation())
        || !before.image().tokens().areEnabled()
        || now.image().tokens().equals(before.image().tokens());
  }

  private static boolean succeeds(MetadataSnapshot now, MetadataSnapshot before) {
    return now.incarnation().equals(before.incarnation())
        ? now.position().offset() > before.position().offset()
            && DomainChanges.succeeds(now.image().domains(), before.image().domains())
            && Collections.indexOfSubList(
                    now.cluster().forgottenStores(), before.cluster().forgottenStores())
                == 0
        : now.incarnation().continues(before.incarnation());
  }
}
