package dev.ringo.monitoring;

import dev.ringo.cluster.MissingNode;
import dev.ringo.monitoring.NodeHealth.Filling;
import dev.ringo.ring.NodeName;
import java.time.Instant;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * The state of the cluster as a word, a sentence, and sums over the nodes that answered, which
 * {@link NodeHealth} explains.
 *
 * @param copiesWanted the most copies that a chunk should have
 * @param nodes on the ring
 * @param away members that cannot be reached or did not answer
 * @param chunks with a reachable copy
 * @param missing chunks without a reachable copy, as far as is known
 * @param troubles nodes that take no values
 * @param doubtful chunks that continued from less than half of their copies, while a node is
 *     missing that may have other values
 * @param moving the incomplete copies that lack most entries, the worst first
 * @param missingNodes nodes that are gone without having left properly, members or not
 * @param onDisk whether a node that answered has a disk
 * @param badSince when each bad state began, on the first node that was in it
 */
public record ClusterHealth(
    int copiesWanted,
    int nodes,
    List<NodeName> away,
    int joining,
    int leavingNodes,
    long chunks,
    long missing,
    long incomplete,
    long unavailable,
    long doubtful,
    long filling,
    long leaving,
    long ownersElsewhere,
    long behind,
    long damaged,
    long mended,
    long differing,
    long quarantined,
    List<Trouble> troubles,
    List<Moving> moving,
    List<MissingNode> missingNodes,
    boolean onDisk,
    Map<State, Instant> badSince) {

  /** The states, from good to bad. */
  public enum State {
    /** All acknowledged entries have all copies. Some copies may be moving. */
    OK("ok"),
    /** All data can be read and written, but copies are missing or damaged. */
    COPIES_MISSING("under-replicated"),
    /** All data can be read, but some nodes take no values. */
    READS_ONLY("read-only"),
    /** Some domains cannot be read or written. */
    SOME_UNAVAILABLE("some domains unavailable"),
    /** No domain can be read or written. */
    UNAVAILABLE("unavailable");

    private final String word;

    State(String word) {
      this.word = word;
    }

    public String word() {
      return word;
    }
  }

  /** The state of a member, without its health if it did not answer in time. */
  public record Answer(
      NodeName node,
      boolean onRing,
      boolean joining,
      boolean reachable,
      Optional<NodeHealth> health) {}

  /** The reason why a node takes no values. */
  public record Trouble(NodeName node, String why) {

    @Override
    public String toString() {
      return node + " (" + why + ")";
    }
  }

  /** An incomplete copy on a node. */
  public record Moving(NodeName node, Filling copy) {}

  /** Combines the answers of the members and the nodes that the asking member misses. */
  public static ClusterHealth of(List<Answer> members, List<MissingNode> missedHere) {
    List<NodeHealth> answers = members.stream().flatMap(m -> m.health().stream()).toList();
    List<MissingNode> missingNodes = missingNodes(members, answers, missedHere);
    List<NodeName> away =
        members.stream()
            .filter(m -> m.onRing() && (!m.reachable() || m.health().isEmpty()))
            .map(Answer::node)
            .toList();
    int nodes = (int) members.stream().filter(Answer::onRing).count();
    int joining = (int) members.stream().filter(Answer::joining).count();
    long doubtful = missingNodes.isEmpty() ? 0 : sum(answers, NodeHealth::forced);
    return new ClusterHealth(
        answers.stream().mapToInt(NodeHealth::copiesWanted).max().orElse(0),
        nodes,
        away,
        joining,
        members.size() - nodes - joining,
        sum(answers, NodeHealth::chunks),
        missing(members, answers),
        Math.max(incomplete(answers), doubtful),
        sum(answers, NodeHealth::unavailable),
        doubtful,
        sum(answers, NodeHealth::filling),
        sum(answers, NodeHealth::leaving),
        sum(answers, NodeHealth::ownersElsewhere),
        sum(answers, NodeHealth::behind),
        sum(answers, answer -> answer.disk().damaged()),
        sum(answers, answer -> answer.disk().mended()),
        sum(answers, answer -> answer.disk().differing()),
        sum(answers, answer -> answer.disk().quarantined()),
        troubles(members),
        moving(members),
        missingNodes,
        answers.stream().anyMatch(answer -> answer.disk().totalBytes() > 0),
        badSince(answers));
  }

  public State state() {
    return Verdict.on(this).state();
  }

  /** Returns a sentence that explains the state. */
  public String sentence() {
    return Verdict.on(this).sentence();
  }

  /** Returns the remedy, and the requests that still succeed; empty if nothing is to do. */
  public Optional<Advice> advice() {
    return Verdict.on(this).advice();
  }

  /** Returns the time when a bad state began, as far as the nodes that answered know. */
  public Optional<Instant> since() {
    State state = state() == State.UNAVAILABLE ? State.SOME_UNAVAILABLE : state();
    Optional<Instant> lastLoss =
        missingNodes.stream().map(MissingNode::since).max(Comparator.naturalOrder());
    return state == State.OK
        ? Optional.empty()
        : Optional.ofNullable(badSince.get(state)).or(() -> lastLoss);
  }

  private static Map<State, Instant> badSince(List<NodeHealth> answers) {
    Map<State, Instant> first = new EnumMap<>(State.class);
    answers.forEach(
        answer ->
            answer
                .badSince()
                .forEach((state, since) -> first.merge(state, since, ClusterHealth::earlier)));
    return first;
  }

  private static Instant earlier(Instant one, Instant other) {
    return one.isBefore(other) ? one : other;
  }

  /** Returns the nodes that any member misses, without those that answered. */
  private static List<MissingNode> missingNodes(
      List<Answer> members, List<NodeHealth> answers, List<MissingNode> missedHere) {
    Map<String, MissingNode> missing = new TreeMap<>();
    Stream.concat(missedHere.stream(), answers.stream().flatMap(one -> one.missingNodes().stream()))
        .forEach(
            node ->
                missing.merge(node.name(), node, (a, b) -> a.since().isBefore(b.since()) ? a : b));
    members.stream()
        .filter(member -> member.onRing() && member.health().isPresent())
        .forEach(member -> missing.remove(member.node().toString()));
    return List.copyOf(missing.values());
  }

  private static long sum(List<NodeHealth> answers, ToLongFunction<NodeHealth> number) {
    return answers.stream().mapToLong(number).sum();
  }

  /** Several copies may report the same chunk, so the sum is limited to the number of chunks. */
  private static long incomplete(List<NodeHealth> answers) {
    long known = answers.stream().mapToLong(NodeHealth::known).reduce(1, Math::max);
    long chunks = Math.max(known, sum(answers, NodeHealth::chunks));
    return Math.min(sum(answers, NodeHealth::incomplete), chunks);
  }

  /**
   * Counts lost chunks in two ways, each of which may give too few: those that are absent on all
   * nodes, and those that no copy speaks for. The second way subtracts moving copies, because
   * another copy may speak for their chunk between two answers. A reachable member that did not
   * answer may have any chunk, but copies on a joining member cannot be read yet.
   */
  private static long missing(List<Answer> members, List<NodeHealth> answers) {
    List<Answer> silent =
        members.stream().filter(m -> m.reachable() && m.health().isEmpty()).toList();
    if (!silent.stream().allMatch(Answer::joining)) {
      return 0;
    }
    long known = answers.stream().mapToLong(NodeHealth::known).min().orElse(0);
    long moving = sum(answers, NodeHealth::filling) + sum(answers, NodeHealth::leaving);
    return Math.max(
        AbsentChunks.onAll(answers.stream().map(NodeHealth::absent).toList()),
        silent.isEmpty() ? known - sum(answers, NodeHealth::chunks) - moving : 0);
  }

  private static List<Trouble> troubles(List<Answer> members) {
    return members.stream()
        .flatMap(
            member ->
                member.health().flatMap(health -> health.disk().trouble()).stream()
                    .map(why -> new Trouble(member.node(), why)))
        .toList();
  }

  private static List<Moving> moving(List<Answer> members) {
    return members.stream()
        .flatMap(
            member ->
                member.health().stream()
                    .flatMap(health -> health.moving().stream())
                    .map(copy -> new Moving(member.node(), copy)))
        .sorted(Comparator.comparingLong((Moving one) -> one.copy().behind()).reversed())
        .limit(NodeHealth.MOST_MOVING)
        .toList();
  }
}
