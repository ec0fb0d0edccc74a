package dev.ringo.membership;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * One store's role in membership consensus, as both proposer and acceptor. The stores decide one
 * numbered change after the other, each by single-decree Paxos (Lamport, "Paxos Made Simple",
 * 2001):
 *
 * <pre>
 * propose ─Prepare─> a majority promises ──Propose──> a majority votes ──> decided ─Decided─> all
 *                  to ignore lower ballots,
 *                  and reports its vote
 * </pre>
 *
 * <p>If a promise reports an earlier vote for the same number, the proposer has to propose the
 * change of that vote, as it may have been decided. So no number ever gets two rosters, even if
 * stores notice different failures. Messages may be lost, delayed, duplicated and reordered.
 */
public class MembershipVote {

  /** A proposer's attempt to have a change decided. A higher one replaces a lower one. */
  public record Ballot(
      @JsonProperty("round") long round, @JsonProperty("proposer") StoreId proposer)
      implements Comparable<Ballot> {

    private static final Comparator<Ballot> ORDER =
        Comparator.comparingLong(Ballot::round).thenComparing(Ballot::proposer);

    @Override
    public int compareTo(Ballot other) {
      return ORDER.compare(this, other);
    }
  }

  /** A vote for the change after a roster. */
  public record Vote(
      @JsonProperty("ballot") Ballot ballot, @JsonProperty("change") Change change) {}

  /**
   * A store's durable state. It is persisted before the messages of a step are sent.
   *
   * @param promised the highest ballot that this store answered for the next change
   * @param vote the last vote for the next change
   */
  public record State(
      @JsonProperty("roster") Roster roster,
      @JsonProperty("promised") Optional<Ballot> promised,
      @JsonProperty("vote") Optional<Vote> vote) {

    public static final State NEW = new State(Roster.NONE, Optional.empty(), Optional.empty());

    private State withPromise(Ballot ballot) {
      return new State(roster, Optional.of(ballot), vote);
    }

    private State withVote(Vote newVote) {
      return new State(roster, Optional.of(newVote.ballot()), Optional.of(newVote));
    }
  }

  /** Messages between voters. Each names the sender and the last roster that it knows. */
  public sealed interface Message {
    StoreId from();

    Roster roster();
  }

  public record Prepare(StoreId from, Roster roster, Ballot ballot) implements Message {}

  public record Promise(StoreId from, Roster roster, Ballot ballot, Optional<Vote> vote)
      implements Message {}

  public record Propose(StoreId from, Roster roster, Vote vote) implements Message {}

  public record Voted(StoreId from, Roster roster, Ballot ballot) implements Message {}

  /** The reply to a ballot that is too low, with the higher ballot that was promised. */
  public record Refused(StoreId from, Roster roster, Ballot promised) implements Message {}

  /** Announces the sender's latest roster. */
  public record Decided(StoreId from, Roster roster) implements Message {}

  public record Outgoing(StoreId to, Message message) {}

  /** An attempt of this store. */
  private static final class Attempt {
    final Ballot ballot;
    final Change desired;
    final Set<StoreId> needed;
    final Set<StoreId> lost;
    final Map<StoreId, Optional<Vote>> promises = new HashMap<>();
    final Set<StoreId> votes = new HashSet<>();
    Optional<Change> proposed = Optional.empty();
    int repeats;

    Attempt(Ballot ballot, Change desired, Set<StoreId> needed, Set<StoreId> lost) {
      this.ballot = ballot;
      this.desired = desired;
      this.needed = Set.copyOf(needed);
      this.lost = Set.copyOf(lost);
    }

    boolean isFor(Change change, Set<StoreId> nowNeeded, Set<StoreId> nowLost) {
      return desired.equals(change) && needed.equals(nowNeeded) && lost.equals(nowLost);
    }

    /** Returns the change that may have been decided already, otherwise the desired one. */
    Change changeToPropose() {
      return promises.values().stream()
          .flatMap(Optional::stream)
          .max(Comparator.comparing(Vote::ballot))
          .map(Vote::change)
          .orElse(desired);
    }
  }

  /** The upper bound of {@link #repeatLimit}. */
  private static final int MAX_REPEATS = 32;

  private final StoreId self;
  private State state;
  private long highestRound;
  private Optional<Attempt> attempt = Optional.empty();

  /** The number of calls of {@link #propose} for which an attempt lasts. */
  private int repeatLimit = 1;

  /** The voters that answered any ballot of this store since {@link #repeatLimit} was set. */
  private final Set<StoreId> responders = new HashSet<>();

  /**
   * Restores a store's saved state.
   *
   * @param state {@link State#NEW} for a store that never voted
   */
  public MembershipVote(StoreId self, State state) {
    this.self = self;
    this.state = state;
    this.highestRound = state.promised().map(Ballot::round).orElse(0L);
  }

  public State state() {
    return state;
  }

  public Roster roster() {
    return state.roster();
  }

  /** Whether this store votes on the next change. */
  public boolean isVoter() {
    return roster().voters().contains(self);
  }

  /**
   * Makes this store the only voter, if all voters that it knows are lost.
   *
   * @param lost stores that will not vote again
   */
  public void bootstrap(Set<StoreId> lost) {
    if (lost.containsAll(roster().voters())) {
      adopt(roster().after(new Change(new TreeSet<>(Set.of(self)), Set.of())));
    }
  }

  /**
   * Tries to have a change decided, and abandons the previous attempt. Must be repeated after a
   * while, as messages may be lost and other stores may propose at the same time. A store without a
   * vote may propose too.
   *
   * <p>If enough voters reply and still nothing is decided, their disks are slow or proposers are
   * dueling. Then attempts last for twice as many calls. A minority never slows down, so it is
   * quick when a network partition heals.
   *
   * @param needed stores that must reply before the vote begins: those that stay while live ones
   *     are removed. A store that notices a partition late may want to keep the wrong ones
   * @param lost stores whose processes are proven dead, or that an operator has forgotten
   * @return the messages to send
   */
  public List<Outgoing> propose(Change desired, Set<StoreId> needed, Set<StoreId> lost) {
    if (attempt.filter(one -> one.isFor(desired, needed, lost)).isEmpty()) {
      setRepeatLimit(1);
    } else if (++attempt.get().repeats < repeatLimit) {
      return List.of();
    } else if (responders.containsAll(needed) && roster().isDecidedBy(responders, lost)) {
      setRepeatLimit(Math.min(2 * repeatLimit, MAX_REPEATS));
    }
    Ballot ballot = new Ballot(++highestRound, self);
    attempt = Optional.of(new Attempt(ballot, desired, needed, lost));
    return toVoters(new Prepare(self, roster(), ballot));
  }

  /**
   * Abandons this store's attempt, as the change is no longer wanted. If the vote has begun, the
   * attempt continues: the change may have been decided.
   */
  public void withdraw() {
    attempt = attempt.filter(one -> one.proposed.isPresent());
    setRepeatLimit(1);
  }

  private void setRepeatLimit(int calls) {
    repeatLimit = calls;
    responders.clear();
  }

  /** Handles a message, and returns the messages to send after {@link #state} is stored. */
  public List<Outgoing> receive(Message message) {
    if (message.roster().isNewerThan(roster())) {
      adopt(message.roster());
    } else if (roster().isNewerThan(message.roster())) {
      return message instanceof Decided && message.from().equals(self)
          ? List.of()
          : List.of(new Outgoing(message.from(), new Decided(self, roster())));
    }
    if (message instanceof Promise || message instanceof Voted || message instanceof Refused) {
      responders.add(message.from());
    }
    if (message instanceof Prepare prepare) {
      return onPrepare(prepare);
    } else if (message instanceof Promise promise) {
      return promised(promise);
    } else if (message instanceof Propose propose) {
      return proposed(propose);
    } else if (message instanceof Voted voted) {
      return voted(voted);
    } else if (message instanceof Refused refused) {
      highestRound = Math.max(highestRound, refused.promised().round());
    }
    return List.of();
  }

  private void adopt(Roster newer) {
    state = new State(newer, Optional.empty(), Optional.empty());
    highestRound = 0;
    attempt = Optional.empty();
  }

  private boolean isTooLow(Ballot ballot) {
    return state.promised().filter(promised -> promised.compareTo(ballot) > 0).isPresent();
  }

  private List<Outgoing> refuse(Message message) {
    Ballot promised = state.promised().orElseThrow();
    return List.of(new Outgoing(message.from(), new Refused(self, roster(), promised)));
  }

  private List<Outgoing> onPrepare(Prepare prepare) {
    if (!isVoter()) {
      return List.of();
    } else if (isTooLow(prepare.ballot())) {
      return refuse(prepare);
    }
    state = state.withPromise(prepare.ballot());
    highestRound = Math.max(highestRound, prepare.ballot().round());
    return List.of(
        new Outgoing(prepare.from(), new Promise(self, roster(), prepare.ballot(), state.vote())));
  }

  private List<Outgoing> promised(Promise promise) {
    Attempt own = attempt.filter(one -> one.ballot.equals(promise.ballot())).orElse(null);
    if (own == null || own.proposed.isPresent()) {
      return List.of();
    }
    own.promises.put(promise.from(), promise.vote());
    boolean hasNoPriorVote = own.promises.values().stream().allMatch(Optional::isEmpty);
    boolean hasRequiredVoters = !hasNoPriorVote || own.promises.keySet().containsAll(own.needed);
    if (!hasRequiredVoters || !roster().isDecidedBy(own.promises.keySet(), own.lost)) {
      return List.of();
    }
    own.proposed = Optional.of(own.changeToPropose());
    return toVoters(new Propose(self, roster(), new Vote(own.ballot, own.proposed.get())));
  }

  private List<Outgoing> proposed(Propose propose) {
    if (!isVoter()) {
      return List.of();
    } else if (isTooLow(propose.vote().ballot())) {
      return refuse(propose);
    }
    state = state.withVote(propose.vote());
    return List.of(
        new Outgoing(propose.from(), new Voted(self, roster(), propose.vote().ballot())));
  }

  private List<Outgoing> voted(Voted voted) {
    Attempt own = attempt.filter(one -> one.ballot.equals(voted.ballot())).orElse(null);
    if (own == null || own.proposed.isEmpty()) {
      return List.of();
    }
    own.votes.add(voted.from());
    if (!roster().isDecidedBy(own.votes, own.lost)) {
      return List.of();
    }
    return decide(own.proposed.get());
  }

  /** Applies a decided change, and returns the messages to the voters before and after it. */
  protected final List<Outgoing> decide(Change change) {
    Set<StoreId> recipients = new TreeSet<>(roster().voters());
    adopt(roster().after(change));
    recipients.addAll(roster().voters());
    recipients.remove(self);
    Message announcement = new Decided(self, roster());
    return recipients.stream().map(voter -> new Outgoing(voter, announcement)).toList();
  }

  private List<Outgoing> toVoters(Message message) {
    return roster().voters().stream().map(voter -> new Outgoing(voter, message)).toList();
  }
}
