package dev.ringo.metadata.log;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.ringo.metadata.image.ClusterImage;
import dev.ringo.metadata.image.FormatVersion;
import dev.ringo.metadata.image.Incarnation;
import dev.ringo.metadata.image.MetadataImage;
import dev.ringo.metadata.image.MetadataRecord;
import dev.ringo.metadata.image.StoreLocation;
import dev.ringo.metadata.image.StoreRegistration;
import dev.ringo.metadata.image.VoterId;
import dev.ringo.metadata.lease.Leases;
import dev.ringo.metadata.log.Envelope.Standing;
import dev.ringo.ring.StoreId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * One member's part in the metadata log: it keeps a copy, sends requests to the leader, and votes
 * if it is chosen. It needs nothing from Akka Cluster. See {@code docs/design/metadata.md}.
 *
 * <p>Deterministic, and not thread-safe. Requests are only queued, so call {@link #advance} after
 * them, after a pending write, and by {@link #nextDueMillis}. Timeouts are checked once a second.
 * Storage errors are thrown as {@link java.io.UncheckedIOException}; the replica is then closed,
 * and a new one continues as after a crash.
 */
public final class MetadataReplica {

  /** The time without a leader before a recovery, in which a majority would have elected one. */
  private static final long RECOVERY_DELAY_MILLIS = 3 * LogSettings.SILENCE_MILLIS;

  /**
   * The heartbeats without a leader after which a member that hears from no majority is in a
   * minority.
   */
  private static final int MINORITY_HEARTBEATS = 3;

  /** The heartbeats without a leader after which any member is. */
  private static final int ELECTION_HEARTBEATS = 15;

  /** The number of forgotten stores that get notices, one per heartbeat. */
  private static final int MAX_NOTIFIED = 10;

  private static final String FOREIGN =
      "it belongs to another cluster. If they should be one, restart the nodes of the newer cluster"
          + " with empty directories and --join";

  private static final String OLD_RELEASE =
      "release 0.2.0 or older cannot be in a cluster with 0.4.0 or later: stop all members, and upgrade them";

  private record Outgoing(String address, LogMessage message) {}

  private record Leader(String address, QuorumStatus status) {}

  /** Members that outrank this one have kept objecting to it during a time. */
  private record Dispute(String reporter, long firstMillis, long lastMillis) {}

  private final LogHost host;
  private final String address;
  private final long startMillis;
  private final Optional<Registrar> registrar;
  private final Deque<Outgoing> outbox = new ArrayDeque<>();
  private final Peers peers;
  private final LocalCopy copy;
  private final FetchServer fetches;
  private final LocalVoter voter;
  private final PendingRequests requests;

  /** Each is asked once per heartbeat, because its answer would cause the next request. */
  private final Set<String> askedToCompare = new HashSet<>();

  private Optional<Leader> leader = Optional.empty();

  /** The voters in the last report of a leader; none after a start. */
  private List<VoterId> lastVoters = List.of();

  private long leaderHeardMillis;
  private long nextHeartbeatMillis;
  private int requestedTerm;

  /**
   * Counts instead of measuring time, so that a pause of this process is not taken for a minority.
   * A start gets extra time for its first connections.
   */
  private int heartbeatsWithoutLeader = -MINORITY_HEARTBEATS;

  private boolean isInMinority;
  private Optional<Dispute> dispute = Optional.empty();
  private Optional<String> refusal = Optional.empty();
  private boolean isClosed;

  private MetadataReplica(
      LogHost host, LogSettings settings, String address, Optional<Registrar> registrar) {
    this.host = host;
    this.address = address;
    this.startMillis = host.nowMillis();
    this.registrar = registrar;
    this.peers = new Peers(host::nowMillis);
    this.copy = new LocalCopy(host.committedStorage(), settings);
    this.fetches = new FetchServer(host, settings, this::send);
    this.voter = new LocalVoter(host, settings, peers, fetches, this::send);
    this.requests = new PendingRequests(voter.progress().process(), settings.messageBytes());
    this.leaderHeardMillis = host.nowMillis();
    this.nextHeartbeatMillis = host.nowMillis();
    voter.restoreTail(copy);
    onCopyChanged();
  }

  /**
   * Opens the replica of a node. A store that the log knows registers as soon as it finds the
   * leader.
   */
  public static MetadataReplica ofStore(
      LogHost host, LogSettings settings, StoreId store, StoreLocation location) {
    return new MetadataReplica(
        host, settings, location.address(), Optional.of(new Registrar(host, store, location)));
  }

  /** Opens the replica of a client member, which never votes. */
  public static MetadataReplica ofClient(LogHost host, LogSettings settings, String address) {
    return new MetadataReplica(host, settings, address, Optional.empty());
  }

  /**
   * Returns the newest committed state that this member has. It may be stale: see {@link #sync}.
   */
  public MetadataSnapshot current() {
    return copy.current();
  }

  /** Returns the leader's last report; empty while this member has no leader. */
  public Optional<QuorumStatus> status() {
    return leader.map(Leader::status);
  }

  /**
   * Whether this member has a log but no leader, and expects none soon, or may be a copy. Requests
   * then fail at once.
   */
  public boolean isInMinority() {
    return isInMinority || dispute.isPresent();
  }

  /**
   * Returns the stores that this member has heard from recently. With a leader, it hears few
   * others.
   */
  public List<StoreId> heardStores() {
    return peers.running().stream().flatMap(it -> it.store().stream()).distinct().toList();
  }

  /** Returns the addresses of the stores that have recently reported having no log. */
  public List<String> peersWithoutLog() {
    return peers.running().stream()
        .filter(it -> it.incarnation().equals(Incarnation.NONE))
        .map(Sender::address)
        .toList();
  }

  /**
   * Whether a downloaded snapshot waits for the disk. Meanwhile, this member is silent, so that no
   * recovery or new cluster relies on its outdated position.
   */
  public boolean isSavingSnapshot() {
    return copy.isSaving();
  }

  /** Lets this store register although the log does not know it. */
  public void register() {
    registrar.ifPresent(Registrar::invite);
  }

  /** Asks all members for the leader now, instead of at the next heartbeat, if there is none. */
  public void findLeader() {
    if (leader.isEmpty() && !isClosed) {
      sources().forEach(this::fetchFrom);
    }
  }

  /** Returns why the cluster refuses this store. The replica is then closed. */
  public Optional<String> refusal() {
    return refusal;
  }

  /** Whether the {@link #refusal} is forever, so that the store must not be opened again. */
  public boolean isForgotten() {
    return refusal.equals(Optional.of(Recovery.FORGOTTEN));
  }

  /**
   * Starts a new cluster from an image, with this store as its only voter.
   *
   * @throws IllegalStateException on a client member, or if this member has a log
   */
  public void bootstrap(MetadataImage first) {
    if (registrar.isEmpty()
        || isSavingSnapshot()
        || !current().incarnation().equals(Incarnation.NONE)) {
      throw new IllegalStateException("only a store without a metadata log can start a cluster");
    }
    closeOnFailure(() -> startIncarnation(first));
  }

  /**
   * Appends a record, at most once and after this member's earlier ones. Never fails.
   *
   * @throws IllegalArgumentException if the record exceeds 64 KiB
   */
  public CompletionStage<ProposalOutcome> propose(MetadataRecord record, Duration timeout) {
    return isClosed || isInMinority()
        ? completedFuture(ProposalOutcome.UNAVAILABLE)
        : requests.propose(record, host.nowMillis() + timeout.toMillis());
  }

  /**
   * Completes with true when {@link #current} has all that was committed before this call, or else
   * with false.
   */
  public CompletionStage<Boolean> sync(Duration timeout) {
    return isClosed || isInMinority()
        ? completedFuture(false)
        : requests.read(host.nowMillis() + timeout.toMillis());
  }

  /**
   * Completes with true when the leader reports that no member relies on an image from before a
   * committed offset. Otherwise it completes with false, and the caller must let {@link
   * Leases#EXPIRY} pass from this call on.
   */
  public CompletionStage<Boolean> awaitLeases(long offset) {
    return isClosed
            || isInMinority()
            || current().image().formatVersion() < FormatVersion.RELEASE_0_4
        ? completedFuture(false)
        : requests.awaitLeases(offset, host.nowMillis() + Leases.EXPIRY.toMillis());
  }

  /** Unregisters this store and hands its vote over. The last store cannot finish that. */
  public void leave() {
    registrar.ifPresent(Registrar::leave);
  }

  /** Whether the log no longer needs this store after {@link #leave}. */
  public boolean hasLeft() {
    return registrar.filter(it -> it.hasLeft(current().cluster())).isPresent()
        && voter.progress().isUnused();
  }

  /**
   * Forgets stores although no majority of the voters is left, by starting a new incarnation from
   * the newest remaining copy. Records that no remaining store has applied are gone. Repeat it
   * until the incarnation changes.
   *
   * @return what prevents it for now, and what to do
   */
  public Optional<String> recover(List<StoreId> lost) {
    Optional<String> obstacle = recoveryObstacle(lost);
    if (obstacle.isEmpty()) {
      send(recovery(lost).founder().address(), new LogMessage.Recover(lost));
    }
    return obstacle;
  }

  /**
   * Reports that another process has exited, which hastens an election. A false report is harmless.
   */
  public void onExit(String other) {
    voter.onExit(other);
    leader = leader.filter(it -> !it.address().equals(other));
  }

  /**
   * Handles a message that another replica gave to {@link LogHost#send}, and then {@link
   * #advance}s.
   */
  public void receive(byte[] message) {
    if (isSavingSnapshot()) {
      advance();
      return;
    }
    Optional<Envelope> envelope = Envelope.decode(message);
    closeOnFailure(
        () ->
            envelope.ifPresentOrElse(
                it -> handle(it.from(), it.standing(), it.message()),
                () -> onOldRelease(Envelope.senderOf(message))));
    advance();
  }

  /**
   * Runs the timers that are due, saves the state, sends messages, and completes requests, in this
   * order.
   */
  public void advance() {
    closeOnFailure(this::finishDownload);
    closeOnFailure(isSavingSnapshot() ? this::staySilent : this::runUntilIdle);
    requests.runCompletions();
  }

  /** Returns the time of the next timer, on the clock of {@link LogHost#nowMillis}. */
  public long nextDueMillis() {
    long voterDue = isSavingSnapshot() ? Long.MAX_VALUE : voter.nextDueMillis();
    return isClosed ? Long.MAX_VALUE : Math.min(nextHeartbeatMillis, voterDue);
  }

  /** Like {@link #close}, but a leader tells the others to elect a successor. */
  public void stop() {
    if (!isClosed && leadership().isPresent()) {
      byte[] message = encode(new LogMessage.Stopping());
      everybody()
          .filter(other -> !other.equals(address))
          .forEach(other -> host.send(other, message));
    }
    close();
  }

  /** Ends all requests. The replica no longer sends or stores anything. */
  public void close() {
    isClosed = true;
    leader = Optional.empty();
    requests.expire(Long.MAX_VALUE);
    requests.runCompletions();
  }

  private void closeOnFailure(Runnable step) {
    try {
      if (!isClosed) {
        step.run();
      }
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  private void staySilent() {
    outbox.clear();
    long now = host.nowMillis();
    if (now >= nextHeartbeatMillis) {
      nextHeartbeatMillis = now + LogSettings.HEARTBEAT_MILLIS;
      requests.expire(now);
    }
  }

  private void runUntilIdle() {
    long now = host.nowMillis();
    boolean isHeartbeatDue = now >= nextHeartbeatMillis;
    if (isHeartbeatDue) {
      nextHeartbeatMillis = now + LogSettings.HEARTBEAT_MILLIS;
      checkLeader(now);
      askedToCompare.clear();
      requests.expire(isInMinority ? Long.MAX_VALUE : now);
      dispute = dispute.filter(it -> now - it.lastMillis() <= 2 * LogSettings.HEARTBEAT_MILLIS);
      dispute.map(Dispute::reporter).ifPresent(this::fetchFrom);
      sources().forEach(this::fetchFrom);
      probeAbsentStore(now);
      leadership().ifPresent(any -> notifyFormerMembers(now));
    }
    step(isHeartbeatDue);
    while (!isClosed && !outbox.isEmpty()) {
      Outgoing next = outbox.remove();
      if (next.address().equals(address)) {
        handle(self(), standing(), next.message());
        step(false);
      } else {
        host.send(next.address(), encode(next.message()));
      }
    }
  }

  private void checkLeader(long now) {
    leader =
        leader.filter(
            it ->
                it.address().equals(address)
                    ? leadership().isPresent()
                    : now - leaderHeardMillis <= LogSettings.SILENCE_MILLIS);
    if (leader.isEmpty() && !current().incarnation().equals(Incarnation.NONE)) {
      isInMinority =
          ++heartbeatsWithoutLeader
              >= (hearsMajority() ? ELECTION_HEARTBEATS : MINORITY_HEARTBEATS);
    }
  }

  /**
   * Counts the stores too, because the voters may be unknown or outdated. A reachable store that is
   * silent may only be waiting for its disk or the CPU.
   */
  private boolean hearsMajority() {
    ClusterImage cluster = current().cluster();
    List<StoreId> heard = heardStores();
    long stores =
        cluster.stores().stream()
            .filter(it -> heard.contains(it.store()) || host.isReachable(it.location().uid()))
            .count();
    long voters =
        lastVoters.stream()
            .filter(it -> peers.wasHeardWithin(it, LogSettings.SILENCE_MILLIS))
            .count();
    return 2 * voters > lastVoters.size() || 2 * stores > cluster.stores().size();
  }

  private void step(boolean isHeartbeatDue) {
    voter.advance(copy, isHeartbeatDue);
    fetches.advance();
    requests.onPosition(current().position());
    int term = current().position().term();
    if (leader.filter(it -> it.status().end().term() == term).isPresent()) {
      registrar.ifPresent(it -> it.advance(copy, voter.progress(), requests, host.nowMillis()));
      Consumer<LogMessage> toLeader = message -> send(leader.get().address(), message);
      requests.send(term, isHeartbeatDue || term != requestedTerm, toLeader);
      if (voter.needsEntriesAfter(current().position())) {
        requests.extendLog(term, toLeader);
      }
      requestedTerm = term;
    }
  }

  /**
   * Returns the leader, or else everybody: that finds it, and spreads new addresses and the newest
   * image.
   */
  private Stream<String> sources() {
    return leader.map(it -> Stream.of(it.address())).orElseGet(this::everybody);
  }

  private Stream<String> everybody() {
    return Stream.of(
            Stream.of(address), host.seeds().stream(), peers.addresses(current().cluster()))
        .flatMap(some -> some)
        .distinct();
  }

  /** Finds a store that has lost its log, and with it all addresses. */
  private void probeAbsentStore(long now) {
    List<StoreRegistration> stores = current().cluster().stores();
    if (leadership().isPresent() && !stores.isEmpty()) {
      StoreRegistration next =
          stores.get(Math.floorMod(now / LogSettings.HEARTBEAT_MILLIS, stores.size()));
      if (!peers.wasHeardWithin(next.voter().id(), LogSettings.SILENCE_MILLIS)) {
        fetchFrom(next.location().address());
      }
    }
  }

  /**
   * Those that were only partitioned away cannot ask, and a forgotten majority even has its own
   * leader.
   */
  private void notifyFormerMembers(long now) {
    ClusterImage cluster = current().cluster();
    cluster.stores().stream()
        .map(StoreRegistration::location)
        .filter(it -> cluster.downed().contains(it.uid()) && !it.address().equals(address))
        .forEach(it -> sendToFormer(it.address(), new LogMessage.Downed(it.uid())));
    List<ClusterImage.ForgottenStore> all = cluster.forgottenStores();
    int turn = all.size() - 1 - Math.floorMod(now / LogSettings.HEARTBEAT_MILLIS, MAX_NOTIFIED);
    if (turn >= 0 && !all.get(turn).address().isEmpty()) {
      sendToFormer(all.get(turn).address(), new LogMessage.Forgotten(all.get(turn).store()));
    }
  }

  private void sendToFormer(String to, LogMessage message) {
    host.sendToFormer(to, encode(message));
  }

  void fetchFrom(String source) {
    send(source, copy.nextFetch());
  }

  private void send(String to, LogMessage message) {
    outbox.add(new Outgoing(to, message));
  }

  private Sender self() {
    Optional<StoreId> store = registrar.map(Registrar::store);
    return new Sender(
        address,
        registrar.map(Registrar::maxFormatVersion).orElse(FormatVersion.LATEST),
        store,
        store.flatMap(current().cluster()::find).isPresent(),
        voter.progress(),
        current().incarnation(),
        current().position(),
        leader.isPresent());
  }

  private Standing standing() {
    return new Standing(
        current().lineage().tail(),
        voter.committed(copy).current().lineage().tail(),
        leader.isPresent() && dispute.isEmpty() ? lastVoters.size() : 0,
        host.nowMillis() - startMillis);
  }

  private byte[] encode(LogMessage message) {
    return Envelope.encode(self(), standing(), message);
  }

  /** An upgraded minority must not stop the others. */
  private void onOldRelease(Sender from) {
    host.onIgnored(from.address(), OLD_RELEASE);
    if (leader.isPresent()) {
      send(from.address(), new LogMessage.Refused(from.voter().process(), OLD_RELEASE));
    }
  }

  /** The one way into the copy and into Raft. Nothing of a clone or of another history passes. */
  private void handle(Sender from, Standing standing, LogMessage message) {
    if (isForeign(from)) {
      if (!current().incarnation().equals(Incarnation.NONE)) {
        host.onIgnored(from.address(), FOREIGN);
      }
      return;
    }
    peers.dropCloneOf(from, current().cluster());
    Optional<String> original = peers.originalOf(from, current().cluster());
    boolean isOfThisIncarnation = current().incarnation().equals(from.incarnation());
    Lineage.Match match =
        isOfThisIncarnation
            ? voter.committed(copy).compare(standing.committed())
            : copy.log().compare(standing.copied());
    if (message instanceof LogMessage.Objection objection) {
      onObjection(from, standing, objection);
    } else if (original.isPresent() && !from.address().equals(address)) {
      reject(from, message, new LogMessage.Duplicate(original.get()));
    } else if (!isOfThisIncarnation && isSettledByRecovery(from, message)) {
      admit(from, message);
    } else if (match == Lineage.Match.DIVERGED) {
      send(from.address(), new LogMessage.Diverged());
      onObjection(from, standing, new LogMessage.Diverged());
    } else if (match == Lineage.Match.UNKNOWN && message.needsKnownHistory(leader.isPresent())) {
      // The sender has all segments, and compares them before it answers.
      if (askedToCompare.add(from.address())) {
        fetchFrom(from.address());
      }
    } else {
      admit(from, message);
    }
  }

  /** The stores that an operator has given up are refused, whatever they have committed since. */
  private boolean isSettledByRecovery(Sender from, LogMessage message) {
    return Recovery.refusal(current(), from).isPresent()
        || message instanceof LogMessage.Refused
        || message instanceof LogMessage.Forgotten;
  }

  private void admit(Sender from, LogMessage message) {
    Optional<LogMessage> rejection = rejectionOf(from);
    if (rejection.isEmpty()) {
      peers.record(from);
      if (current().incarnation().equals(from.incarnation()) || message.crossesIncarnations()) {
        message.deliver(from, this);
      }
    } else if (message instanceof LogMessage.RolledBack) {
      message.deliver(from, this);
    } else {
      reject(from, message, rejection.get());
    }
  }

  private void reject(Sender from, LogMessage message, LogMessage reply) {
    if (message instanceof LogMessage.Fetch) {
      send(from.address(), reply);
    }
  }

  private void onObjection(Sender from, Standing standing, LogMessage.Objection objection) {
    if (objection instanceof LogMessage.Diverged) {
      peers.recordDiverged(from.address());
      host.onIgnored(from.address(), objection.reason(from, self()));
    }
    if (Recovery.refusal(current(), from).isEmpty() && isOutranked(from, standing, objection)) {
      objection.deliver(from, this);
    }
  }

  /**
   * A member with a leader yields only if that runs alone, as a copy of an only voter does. One
   * without a leader waits for its own voters if they are more than those of the other history.
   * None yields to a history that a recovery has replaced.
   */
  private boolean isOutranked(Sender from, Standing other, LogMessage.Objection objection) {
    boolean isDuplicate = objection instanceof LogMessage.Duplicate;
    if (!isDuplicate && !from.incarnation().continues(current().incarnation())) {
      return false;
    } else if (leader.isPresent()) {
      boolean isAlone = lastVoters.size() == 1 && leader.get().status().running().size() <= 1;
      return isAlone
          && (other.voters() > 1
              || (!isDuplicate && isFormerFollower(from))
              || other.uptimeMillis() > standing().uptimeMillis());
    }
    return isDuplicate
        || !current().incarnation().continues(from.incarnation())
        || other.voters() >= VoterPlan.votersAmong(current().cluster().stores().size());
  }

  /** If such a node has entries that an only voter lacks, that voter has lost them. */
  private boolean isFormerFollower(Sender other) {
    return other.isRegistered()
        && !other.hasLeader()
        && !other.store().map(StoreId::node).equals(self().store().map(StoreId::node));
  }

  private boolean isForeign(Sender from) {
    Incarnation own = current().incarnation();
    return !own.continues(from.incarnation())
        && !(own.equals(Incarnation.NONE)
            ? host.mayAdopt(from.address(), from.incarnation())
            : from.incarnation().continues(own));
  }

  private Optional<LogMessage> rejectionOf(Sender from) {
    if (peers.isRolledBack(from.voter(), current().cluster())) {
      return Optional.of(new LogMessage.RolledBack(from.voter().id(), from.voter().process()));
    }
    return Recovery.refusal(current(), from)
        .map(reason -> new LogMessage.Refused(from.voter().process(), reason));
  }

  LocalVoter voter() {
    return voter;
  }

  Optional<Leadership> leadership() {
    return voter.leadership();
  }

  PendingRequests requests() {
    return requests;
  }

  void onFetch(Sender from, LogMessage.Fetch fetch) {
    if (leadership().isPresent() && from.incarnation().equals(current().incarnation())) {
      leadership().get().onFetch(from, fetch);
    } else {
      // A voter may need more than any copy has, before it can help a new leader to commit.
      CommittedLog log = voter.committed(copy);
      if (log.isAheadOf(from)) {
        fetches.reply(from.address(), log, from.position(), fetch);
      }
      send(
          from.address(),
          new LogMessage.Redirect(
              leader
                  .map(it -> List.of(it.address()))
                  .orElseGet(() -> peers.running().stream().map(Sender::address).toList())));
    }
  }

  void onRedirect(List<String> addresses) {
    addresses.forEach(peers::mention);
  }

  void onHeartbeat(Sender from, QuorumStatus status) {
    int known = status().map(it -> it.end().term()).orElse(0);
    if (status.end().term() >= Math.max(known, current().position().term())) {
      leader = Optional.of(new Leader(from.address(), status));
      lastVoters = status.voters().voters();
      heartbeatsWithoutLeader = 0;
      isInMinority = false;
      if (!from.address().equals(address)) {
        dispute = Optional.empty();
        peers.recordRunning(status, current().cluster());
      }
      leaderHeardMillis = host.nowMillis();
      if (status.end().term() > known) {
        fetchFrom(from.address());
      }
    }
  }

  void onEntries(Sender from, LogMessage.Entries entries) {
    List<CommittedLog.Applied> applied = copy.append(entries, isCopySynced());
    if (!applied.isEmpty()) {
      applied.forEach(requests::onApplied);
      applied.forEach(it -> it.effective().forEach(record -> host.onApplied(it.offset(), record)));
      onCopyChanged();
      fetchFrom(leader.map(Leader::address).orElse(from.address()));
    }
  }

  /** The copies are all the redundancy that an only voter has. */
  private boolean isCopySynced() {
    return lastVoters.size() <= 1;
  }

  void onSnapshotParts(Sender from, LogMessage.SnapshotParts parts) {
    if (copy.add(from.address(), parts, host.nowMillis(), isCopySynced())) {
      if (copy.isSaving()) {
        finishDownload();
      } else {
        fetchFrom(from.address());
      }
    }
  }

  private void finishDownload() {
    Incarnation before = current().incarnation();
    if (copy.finishDownload()) {
      onSnapshotInstalled(before);
      fetchFrom(copy.source());
    }
  }

  private void onSnapshotInstalled(Incarnation before) {
    requests.onSnapshot();
    host.onSnapshot();
    onCopyChanged();
    if (!current().incarnation().equals(before)) {
      outbox.clear();
      leader = Optional.empty();
      leaderHeardMillis = host.nowMillis();
      nextHeartbeatMillis = host.nowMillis();
    }
  }

  private void onCopyChanged() {
    voter.alignWith(copy);
    Recovery.refusal(current(), self()).ifPresent(this::refuse);
  }

  void onDowned(long uid) {
    host.onDowned(uid);
  }

  void onForgotten(Sender from, StoreId store) {
    if (self().store().equals(Optional.of(store))
        && from.incarnation().continues(current().incarnation())) {
      refuse(Recovery.FORGOTTEN);
    }
  }

  void onRefused(Sender from, LogMessage.Refused refused) {
    if (refused.process() == voter.progress().process()
        && from.incarnation().continues(current().incarnation())) {
      refuse(refused.reason());
    }
  }

  /**
   * Stops serving, and closes the replica if the objections last. A node that has only moved is
   * reported until its old address has been silent for long enough.
   */
  void yieldTo(Sender from, LogMessage.Objection objection) {
    long now = host.nowMillis();
    long first = dispute.map(Dispute::firstMillis).orElse(now);
    dispute = Optional.of(new Dispute(from.address(), first, now));
    if (now - first > 3 * LogSettings.SILENCE_MILLIS) {
      refuse(objection.reason(from, self()));
    }
  }

  private void refuse(String reason) {
    refusal = Optional.of(reason);
    close();
  }

  void tryRecovery(List<StoreId> lost) {
    if (recoveryObstacle(lost).isEmpty()
        && recovery(lost).founder().store().equals(self().store())) {
      startIncarnation(recovery(lost).image());
    }
  }

  private Recovery recovery(List<StoreId> lost) {
    return new Recovery(current(), lost, peers.running());
  }

  private Optional<String> recoveryObstacle(List<StoreId> lost) {
    if (isSavingSnapshot()) {
      return Optional.of("this node is still saving newer metadata: try again in a few seconds");
    }
    return host.nowMillis() - leaderHeardMillis < RECOVERY_DELAY_MILLIS
        ? Optional.of("a majority of the voters may still be running: try again in a few seconds")
        : refusal.or(recovery(lost)::obstacle);
  }

  private void startIncarnation(MetadataImage first) {
    Incarnation before = current().incarnation();
    voter.bootstrap(current().nextIncarnation(new VoterId(host.random()), first));
    onSnapshotInstalled(before);
  }
}
