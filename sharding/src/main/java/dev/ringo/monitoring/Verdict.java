package dev.ringo.monitoring;

import dev.ringo.monitoring.ClusterHealth.State;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** The state of the cluster, the advice on it, and a sentence that explains it. */
record Verdict(State state, Optional<Advice> advice, String sentence) {

  private static final int MOST_NAMED = 3;

  private Verdict(State state, Advice advice, String sentence) {
    this(state, Optional.of(advice), sentence);
  }

  static Verdict on(ClusterHealth numbers) {
    Verdict verdict = worst(numbers);
    if (numbers.missingNodes().isEmpty()) {
      return verdict;
    }
    return new Verdict(
        verdict.state(),
        verdict.advice().orElseGet(() -> Advice.restart(numbers)),
        verdict.sentence() + " Missing: " + names(numbers.missingNodes()));
  }

  private static String names(List<?> nodes) {
    int more = nodes.size() - MOST_NAMED;
    return nodes.stream()
        .limit(MOST_NAMED)
        .map(Object::toString)
        .collect(Collectors.joining(", ", "", more > 0 ? " and " + more + " more." : "."));
  }

  private static Verdict worst(ClusterHealth numbers) {
    boolean isAll = numbers.unavailable() == numbers.chunks();
    State lost = isAll ? State.UNAVAILABLE : State.SOME_UNAVAILABLE;
    if (numbers.nodes() == 0) {
      return new Verdict(
          State.UNAVAILABLE, Advice.moreNodes(numbers), "The cluster has no storage nodes.");
    } else if (numbers.unavailable() > 0) {
      return new Verdict(
          lost,
          Advice.restartOrForget(numbers),
          count(numbers.unavailable(), "chunk rejects", "chunks reject")
              + " writes: a majority of the replicas is unreachable.");
    } else if (numbers.missing() > 0) {
      return new Verdict(
          lost,
          Advice.restartOrForget(numbers),
          count(numbers.missing(), "chunk has", "chunks have")
              + " no replica on any reachable node.");
    } else if (!numbers.troubles().isEmpty()) {
      return new Verdict(
          State.READS_ONLY,
          Advice.room(numbers),
          count(numbers.troubles().size(), "node rejects", "nodes reject")
              + " writes: "
              + names(numbers.troubles()));
    }
    return tooFew(numbers);
  }

  private static Verdict tooFew(ClusterHealth numbers) {
    String few =
        count(numbers.incomplete(), "chunk is", "chunks are") + " under-replicated";
    if (!numbers.away().isEmpty()) {
      String away =
          "%s of %s %s not answer"
              .formatted(
                  numbers.away().size(),
                  count(numbers.nodes(), "node", "nodes"),
                  numbers.away().size() == 1 ? "does" : "do");
      return new Verdict(
          State.COPIES_MISSING,
          Advice.restart(numbers),
          away + (numbers.incomplete() > 0 ? "; " + few + "." : "."));
    } else if (numbers.incomplete() > 0) {
      String why =
          numbers.nodes() < numbers.copiesWanted()
              ? ": %s nodes are required, and there %s."
                  .formatted(numbers.copiesWanted(), are(numbers.nodes()))
              : numbers.filling() > 0
                  ? "; " + count(numbers.filling(), "is", "are") + " catching up."
                  : ".";
      return new Verdict(State.COPIES_MISSING, adviceOnTooFew(numbers), few + why);
    } else if (numbers.damaged() > 0) {
      return new Verdict(
          State.COPIES_MISSING,
          Advice.SCRUB,
          count(numbers.damaged(), "damaged range is", "damaged ranges are") + " not repaired yet.");
    } else if (numbers.differing() > 0) {
      return new Verdict(
          State.COPIES_MISSING,
          Advice.REPORT,
          count(numbers.differing(), "entry is", "entries are")
              + " intact but different on two replicas: see the logs.");
    }
    return new Verdict(State.OK, Optional.empty(), inOrder(numbers));
  }

  private static Advice adviceOnTooFew(ClusterHealth numbers) {
    if (!numbers.missingNodes().isEmpty()) {
      return Advice.restart(numbers);
    }
    return numbers.nodes() < numbers.copiesWanted() ? Advice.moreNodes(numbers) : Advice.WAIT;
  }

  /** Returns a sentence on the present activity if nothing is wrong. */
  private static String inOrder(ClusterHealth numbers) {
    String entries = "with " + count(numbers.behind(), "entry", "entries") + " to go.";
    if (numbers.leaving() + numbers.ownersElsewhere() > 0) {
      return "Data is moving: %s and %s are on their way to other nodes%s"
          .formatted(
              count(numbers.leaving(), "replica", "replicas"),
              count(numbers.ownersElsewhere(), "owner", "owners"),
              numbers.behind() > 0 ? ", " + entries : ".");
    } else if (numbers.filling() > 0) {
      String filling = count(numbers.filling(), "replica is", "replicas are");
      return "Data is moving: " + filling + " catching up, " + entries;
    } else if (numbers.joining() + numbers.leavingNodes() > 0) {
      return count(numbers.joining(), "node joins", "nodes join")
          + " and "
          + count(numbers.leavingNodes(), "leaves.", "leave.");
    }
    String up =
        numbers.nodes() == 1 ? "The only node is up" : "All " + numbers.nodes() + " nodes are up";
    return numbers.chunks() == 0
        ? up + "; there are no domains yet."
        : up
            + ", and "
            + count(numbers.chunks(), "chunk is", "chunks are")
            + " fully replicated.";
  }

  private static String are(int nodes) {
    return nodes == 1 ? "is 1" : "are " + nodes;
  }

  private static String count(long number, String one, String several) {
    return String.format(Locale.ROOT, "%,d ", number) + (number == 1 ? one : several);
  }
}
