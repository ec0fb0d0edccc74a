package dev.ringo.cluster;

import akka.actor.ActorSystem;
import akka.actor.Address;
import akka.actor.setup.Setup;
import akka.serialization.SerializationExtension;
import com.typesafe.config.Config;
import dev.ringo.format.file.Disk;
import dev.ringo.membership.KnownNode;
import dev.ringo.membership.KnownNodes;
import dev.ringo.membership.MembershipVote.State;
import dev.ringo.membership.Roster;
import dev.ringo.membership.StoreHistory;
import dev.ringo.membership.StoreId;
import dev.ringo.ring.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Persists a store's votes, in the file {@code votes} or, without a disk, in this object, which all
 * actor systems of a process share. It also holds the addresses of other stores, to find them again
 * after a network partition, and the former voters, on disk in the file {@code former-voters}. The
 * {@link KnownNodes} are kept likewise, in the file {@code known-nodes}.
 */
public final class VoteStorage extends Setup {

  private static final Logger LOG = LoggerFactory.getLogger(VoteStorage.class);

  private static final String VOTES = "votes";
  private static final String FORMER_VOTERS = "former-voters";
  private static final String KNOWN_NODES = "known-nodes";

  /**
   * Maximum size of each set, which is cleared when it is exceeded. Current members are soon
   * re-added.
   */
  private static final int MAX_KNOWN = 1_000;

  private volatile State state = State.NEW;
  private volatile KnownNodes knownNodes = KnownNodes.NONE;

  /** Present and former addresses of stores. */
  private final Set<Address> addresses = ConcurrentHashMap.newKeySet();

  /** Addresses that this store was told to join, and that therefore belong to its cluster. */
  private final Set<Address> reported = ConcurrentHashMap.newKeySet();

  /** Present and former members. */
  private final Set<NodeId> nodes = ConcurrentHashMap.newKeySet();

  /**
   * The most recent former voters, as text, oldest first. Unlike {@link #nodes} they outlive the
   * process, so the store id counts too: a wiped node may serve another cluster.
   */
  private volatile List<String> formerVoters = List.of();

  /** The address of a store in the newer cluster that this store has left to join. */
  private final AtomicReference<Address> newerCluster = new AtomicReference<>();

  public VoteStorage() {}

  void setNewerCluster(Address store) {
    newerCluster.set(store);
  }

  /**
   * Returns and clears the address of a store in the newer cluster that this store has left to
   * join.
   */
  public Optional<Address> takeNewerCluster() {
    return Optional.ofNullable(newerCluster.getAndSet(null));
  }

  /** Adds addresses of other stores. */
  public void addAddresses(Collection<Address> others) {
    if (addresses.size() > MAX_KNOWN) {
      addresses.clear();
    }
    addresses.addAll(others);
  }

  /** Adds addresses that this store was told to join. */
  public void join(Collection<Address> others) {
    reported.addAll(others);
    addAddresses(others);
  }

  void addMember(NodeId node) {
    if (nodes.size() > MAX_KNOWN) {
      nodes.clear();
    }
    nodes.add(node);
  }

  /** Whether another store belongs or belonged to this store's cluster. */
  boolean knows(StoreId store, Address at) {
    return reported.contains(at)
        || nodes.contains(store.node())
        || formerVoters.contains(store.toString())
        || state.roster().voters().stream().anyMatch(voter -> voter.node().equals(store.node()));
  }

  void forget(Address other) {
    addresses.remove(other);
  }

  Set<Address> known() {
    return Set.copyOf(addresses);
  }

  static VoteStorage of(ActorSystem system) {
    return system.settings().setup().get(VoteStorage.class).orElseGet(VoteStorage::new);
  }

  private static Optional<Path> file(ActorSystem system, String name) {
    Config ringo = system.settings().config().getConfig("ringo");
    return ringo.getBoolean("store.on-disk")
        ? Optional.of(Path.of(ringo.getString("journal.directory"), name))
        : Optional.empty();
  }

  /** Reads the last state. If the file is damaged, other stores will send the last roster. */
  State read(ActorSystem system) {
    file(system, FORMER_VOTERS).filter(Files::exists).ifPresent(this::readFormerVoters);
    state = readVotes(system);
    return state;
  }

  /** Returns the last saved roster. Unlike {@link #read}, it is safe while the voter runs. */
  Roster roster(ActorSystem system) {
    return (state.equals(State.NEW) ? readVotes(system) : state).roster();
  }

  private State readVotes(ActorSystem system) {
    Optional<Path> file = file(system, VOTES).filter(Files::exists);
    if (file.isPresent()) {
      try {
        byte[] bytes = Files.readAllBytes(file.get());
        return SerializationExtension.get(system).deserialize(bytes, State.class).get();
      } catch (IOException | RuntimeException e) {
        LOG.warn("{} cannot be read and will be rewritten: {}", file.get(), e.toString());
      }
    }
    return state;
  }

  private void readFormerVoters(Path file) {
    try {
      // Every byte sequence is valid in this encoding, so a corrupt line does not affect the
      // others.
      formerVoters = Files.readAllLines(file, StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      LOG.warn("{} cannot be read and will be rewritten: {}", file, e.toString());
    }
  }

  /** Writes a state, durably if the node has a disk. Throws an UncheckedIOException. */
  void write(ActorSystem system, State newState) {
    if (newState.equals(state)) {
      return;
    }
    List<String> former = formerVotersAfter(newState.roster());
    if (!former.equals(formerVoters)) {
      file(system, FORMER_VOTERS)
          .ifPresent(
              file ->
                  replace(file, String.join("\n", former).getBytes(StandardCharsets.ISO_8859_1)));
      formerVoters = former;
    }
    file(system, VOTES)
        .ifPresent(
            file -> replace(file, SerializationExtension.get(system).serialize(newState).get()));
    state = newState;
  }

  private List<String> formerVotersAfter(Roster roster) {
    List<String> leaving =
        state.roster().voters().stream()
            .filter(voter -> !roster.voters().contains(voter))
            .map(StoreId::toString)
            .toList();
    List<String> all = new ArrayList<>(formerVoters);
    all.removeAll(leaving);
    all.addAll(leaving);
    return List.copyOf(all.subList(Math.max(0, all.size() - MAX_KNOWN), all.size()));
  }

  /** Reads the known nodes. Other stores will send those whose lines are damaged. */
  KnownNodes readKnownNodes(ActorSystem system) {
    Optional<Path> file = file(system, KNOWN_NODES).filter(Files::exists);
    try {
      String text =
          file.isEmpty() ? "" : new String(Files.readAllBytes(file.get()), StandardCharsets.UTF_8);
      return knownNodes.merge(text.lines().flatMap(VoteStorage::parse).toList());
    } catch (IOException e) {
      LOG.warn("{} cannot be read and will be rewritten: {}", file.get(), e.toString());
      return knownNodes;
    }
  }

  private static Stream<KnownNode> parse(String line) {
    String[] parts = line.split("\t", 4);
    String[] fields = parts[0].split("[ /]", 7);
    try {
      return Stream.of(
          new KnownNode(
              new StoreId(NodeId.parse(fields[0]), Long.parseUnsignedLong(fields[1], 16)),
              fields[6],
              fields[5],
              KnownNode.State.valueOf(fields[2]),
              Long.parseLong(fields[3]),
              Long.parseLong(fields[4]),
              parts.length < 3 ? 0 : Long.parseLong(parts[2]),
              parts.length < 4 ? 0 : Long.parseLong(parts[3]),
              parseHistory(parts[1])));
    } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
      LOG.warn("Ignoring a damaged line in the file {}: {}", KNOWN_NODES, e.toString());
      return Stream.empty();
    }
  }

  private static StoreHistory parseHistory(String text) {
    long[] fields = Stream.of(text.split(" ", -1)).mapToLong(Long::parseLong).toArray();
    boolean ahead = fields[6] != 0;
    return new StoreHistory(
        new StoreHistory.Run(fields[0], fields[1], fields[2], fields[3], ahead),
        fields[4],
        fields[5]);
  }

  private static String format(StoreHistory history) {
    StoreHistory.Run run = history.run();
    return "%s %s %s %s %s %s %s"
        .formatted(
            run.found(),
            run.first(),
            run.last(),
            run.rollbacksSeen(),
            history.outlived(),
            history.rolledBack(),
            run.ahead() ? 1 : 0);
  }

  private static String format(KnownNode node) {
    String split = node.splitAt() == 0 ? "" : "\t" + node.splitAt() + "\t" + node.mergedAt();
    return Stream.<Object>of(
            node.store(),
            node.state(),
            node.version(),
            node.forgottenAt(),
            node.address(),
            node.name())
        .map(Object::toString)
        .collect(Collectors.joining(" ", "", "\t" + format(node.history()) + split + "\n"));
  }

  /** Writes the known nodes, durably if the node has a disk. Throws an UncheckedIOException. */
  void writeKnownNodes(ActorSystem system, KnownNodes known) {
    String text = known.all().stream().map(VoteStorage::format).collect(Collectors.joining());
    file(system, KNOWN_NODES)
        .ifPresent(file -> replace(file, text.getBytes(StandardCharsets.UTF_8)));
    knownNodes = known;
  }

  private static void replace(Path file, byte[] contents) {
    try {
      Disk.replace(file, contents);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
