package dev.ringo.ring;

import dev.ringo.format.coding.Slot;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The hash ring for a set of members. It determines which node owns a shard, and which nodes store
 * a chunk's replicas. A pure function of the nodes, so that every member computes the same ring.
 * Thread-safe. Consistent hashing (Karger et al. 1997) with tokens and bounded loads (Mirrokni,
 * Thorup, Zadimoghaddam 2018): once a node has its share of the shards, further ones go to other
 * nodes. Zones, capacities and full nodes affect replicas, but not owners. See {@code
 * docs/design/placement.md}.
 */
public final class Ring {

  /** Maximum number of shards of a node, as a multiple of its fair share. */
  private static final double LOAD_BOUND = 1.25;

  /** Initial length of a preference list; a longer one is computed on demand. */
  private static final int INITIAL_LIST_LENGTH = 8;

  /** A shard's preference list: the first nodes that should store replicas of its chunks. */
  private record PreferenceList(List<NodeId> nodes) {}

  private final SortedMap<NodeId, String> hosts;
  private final List<NodeId> nodes;
  private final RingTokens tokens;
  private final int[] shardOwners;
  private final Map<NodeId, NodeProfile> profiles;
  private final boolean hasZones;
  private final boolean hasFullNodes;
  private final Rendezvous rendezvous;

  /**
   * The ring without the weighted nodes, so that these cannot reorder it; empty if there are none.
   */
  private final Optional<Ring> unweighted;

  private final Set<NodeId> demoted;

  /** The ring of the nodes that own shards; empty if all do. */
  private final Optional<Ring> owners;

  /** Computed on demand. Racing threads compute the same order, so either result may stay. */
  private final PreferenceList[] preferenceLists = new PreferenceList[ChunkId.SHARDS];

  private Ring(
      Map<NodeId, NodeProfile> profiles,
      Set<NodeId> demoted,
      Set<NodeId> newcomers,
      int tokensPerNode) {
    this.profiles = Map.copyOf(profiles);
    this.hosts = hostsOf(profiles, any -> true);
    this.hasZones = profiles.values().stream().anyMatch(node -> !node.zone().isEmpty());
    this.hasFullNodes = profiles.values().stream().anyMatch(NodeProfile::isFull);
    this.rendezvous = new Rendezvous(profiles);
    this.unweighted =
        Optional.of(hostsOf(profiles, node -> !node.isWeighted()))
            .filter(rest -> rest.size() < profiles.size())
            .map(rest -> of(rest, tokensPerNode));
    this.demoted = Set.copyOf(demoted);
    Map<NodeId, String> others = new HashMap<>(hosts);
    for (Set<NodeId> spared : List.of(demoted, newcomers)) {
      if (!spared.containsAll(others.keySet())) {
        others.keySet().removeAll(spared);
      }
    }
    this.owners =
        Optional.of(others).filter(it -> it.size() < hosts.size()).map(it -> of(it, tokensPerNode));
    this.nodes = List.copyOf(hosts.keySet());
    this.tokens = RingTokens.of(nodes, tokensPerNode);
    this.shardOwners = nodes.isEmpty() ? new int[0] : assignShards();
  }

  /**
   * Creates the ring of some nodes.
   *
   * @param hosts the nodes of the ring, and the host of each
   * @param tokensPerNode how many positions a node has on the ring, at least 1
   */
  public static Ring of(Map<NodeId, String> hosts, int tokensPerNode) {
    Map<NodeId, NodeProfile> profiles = new HashMap<>();
    hosts.forEach((node, host) -> profiles.put(node, NodeProfile.on(host)));
    return ofProfiles(profiles, tokensPerNode);
  }

  /** Like {@link #of}, for nodes with zones and capacities. */
  public static Ring ofProfiles(Map<NodeId, NodeProfile> profiles, int tokensPerNode) {
    return ofProfiles(profiles, Set.of(), Set.of(), tokensPerNode);
  }

  /**
   * Creates a ring whose demoted nodes and newcomers have replicas as usual, but own shards only if
   * no better node is left.
   */
  public static Ring ofProfiles(
      Map<NodeId, NodeProfile> profiles,
      Set<NodeId> demoted,
      Set<NodeId> newcomers,
      int tokensPerNode) {
    if (tokensPerNode < 1) {
      throw new IllegalArgumentException("a node has at least 1 token, not " + tokensPerNode);
    }
    return new Ring(profiles, demoted, newcomers, tokensPerNode);
  }

  private static SortedMap<NodeId, String> hostsOf(
      Map<NodeId, NodeProfile> profiles, Predicate<NodeProfile> filter) {
    SortedMap<NodeId, String> hosts = new TreeMap<>();
    profiles.entrySet().stream()
        .filter(node -> filter.test(node.getValue()))
        .forEach(node -> hosts.put(node.getKey(), node.getValue().host()));
    return Collections.unmodifiableSortedMap(hosts);
  }

  private int[] assignShards() {
    int[] remaining = quotas();
    int[] owners = new int[ChunkId.SHARDS];
    for (int shard = 0; shard < owners.length; shard++) {
      RingPosition start = ChunkId.startOfShard(shard);
      owners[shard] = tokens.firstBackwards(start, node -> remaining[node] > 0).orElseThrow();
      remaining[owners[shard]]--;
    }
    return owners;
  }

  /**
   * Returns how many shards each node may own. The bound is seldom a whole number: it is rounded
   * down for some nodes and up for others, by their ids. If it were rounded up for all, one more
   * node would lower all quotas at once in some memberships, and move twice the shards.
   */
  private int[] quotas() {
    double bound = LOAD_BOUND * ChunkId.SHARDS / nodes.size();
    int[] quotas = nodes.stream().mapToInt(node -> (int) (bound + fraction(node))).toArray();
    return IntStream.of(quotas).sum() >= ChunkId.SHARDS
        ? quotas
        : nodes.stream().mapToInt(node -> (int) Math.ceil(bound)).toArray();
  }

  /** Returns a number in [0, 1) that depends only on the node's id. */
  private static double fraction(NodeId node) {
    byte[] name = (node + "/quota").getBytes(StandardCharsets.US_ASCII);
    return (RingPosition.md5(name).high() >>> 11) * 0x1p-53;
  }

  /** Returns the nodes in the order of their ids. */
  public List<NodeId> nodes() {
    return nodes;
  }

  /** Returns the nodes and their hosts. */
  public Map<NodeId, String> hosts() {
    return hosts;
  }

  public Map<NodeId, NodeProfile> profiles() {
    return profiles;
  }

  /**
   * Returns the zones whose loss would leave no majority of the given nodes. Nodes without a zone
   * that share one of several machines count as a zone {@code host NAME}.
   */
  public List<String> criticalZones(List<NodeId> voters) {
    List<NodeProfile> known =
        voters.stream().filter(profiles::containsKey).map(profiles::get).toList();
    List<String> machines = known.stream().map(NodeProfile::host).toList();
    List<String> zones = new ArrayList<>();
    for (NodeProfile node : known) {
      int onMachine = Collections.frequency(machines, node.host());
      if (!node.zone().isEmpty()) {
        zones.add(node.zone());
      } else if (onMachine > 1 && onMachine < machines.size()) {
        zones.add(node.failureDomain());
      }
    }
    return zones.stream()
        .distinct()
        .filter(zone -> 2 * Collections.frequency(zones, zone) >= voters.size())
        .toList();
  }

  public boolean isEmpty() {
    return nodes.isEmpty();
  }

  /** Returns the part of the ring, 0 to 1, that belongs to a node's tokens. */
  public double shareOf(NodeId node) {
    return tokens.share(nodes.indexOf(node));
  }

  /** Returns how many shards a node owns. */
  public int shardsOf(NodeId node) {
    return (int)
        IntStream.range(0, shardOwners.length).filter(shard -> ownerOf(shard).equals(node)).count();
  }

  /** Returns the node that owns a shard. The ring must not be empty. */
  public NodeId ownerOf(int shard) {
    return owners.isPresent() ? owners.get().ownerOf(shard) : nodes.get(shardOwners[shard]);
  }

  /** Whether a node is on the ring, and does not leave its shards to better ones. */
  public boolean isOwner(NodeId node) {
    return owners.orElse(this).hosts.containsKey(node);
  }

  /** Returns the nodes that are slow or stopping, also those that have left the ring. */
  public Set<NodeId> demoted() {
    return demoted;
  }

  /**
   * Returns the nodes that should store a chunk's replicas if none is full, in order of preference:
   * in different zones, then on different hosts. Without weighted nodes, the first one is the
   * owner's. Shorter than {@code replicas} if the ring has fewer nodes.
   */
  public List<NodeId> placement(ChunkId chunk, int replicas) {
    return hasZones || unweighted.isPresent()
        ? new Spread(profiles, replicas).from(ranked(chunk)).nodes()
        : byTokens(chunk, replicas);
  }

  /**
   * Returns the nodes that should store the replicas of an existing chunk. A full node keeps a
   * complete replica. Otherwise it is chosen only if too few other nodes have space.
   *
   * @param holders the nodes that have a replica now
   * @param isComplete whether a holder's replica has all entries that the chunk will ever have
   */
  public List<NodeId> placement(
      ChunkId chunk, int replicas, List<NodeId> holders, Predicate<NodeId> isComplete) {
    if (!hasFullNodes) {
      return placement(chunk, replicas);
    }
    List<NodeId> ranked = ranked(chunk);
    Predicate<NodeId> fits =
        node -> !profiles.get(node).isFull() || (holders.contains(node) && isComplete.test(node));
    return new Spread(profiles, replicas)
        .from(ranked.stream().filter(fits).toList())
        .from(ranked.stream().filter(holders::contains).toList())
        .from(ranked)
        .nodes();
  }

  /**
   * Returns the nodes for the slots of a coded chunk, at most two in each {@link
   * NodeProfile#failureDomain}. Shorter than {@code slots} if there is no place for all.
   *
   * @param holders the nodes that have a replica now, and keep it even if they are full
   */
  public List<NodeId> placementOfSlots(ChunkId chunk, int slots, List<NodeId> holders) {
    List<NodeId> candidates =
        ranked(chunk).stream()
            .filter(node -> !profiles.get(node).isFull() || holders.contains(node))
            .toList();
    return new Spread(profiles, slots).within(Slot.PARITY, candidates).nodes();
  }

  public boolean isFull(NodeId node) {
    return profiles.get(node).isFull();
  }

  public boolean hasFullNodes() {
    return hasFullNodes;
  }

  /** Returns the nodes for the replicas of a new chunk. Full nodes come last. */
  public List<NodeId> placementOfNew(ChunkId chunk, int replicas) {
    return placement(chunk, replicas, List.of(), node -> false);
  }

  private List<NodeId> ranked(ChunkId chunk) {
    return unweighted
        .map(rest -> rendezvous.rank(chunk, rest.byTokens(chunk, nodes.size())))
        .orElseGet(() -> byTokens(chunk, nodes.size()));
  }

  /** Returns the owner, then the nodes before it on the ring, those on unused hosts first. */
  private List<NodeId> byTokens(ChunkId chunk, int replicas) {
    int count = Math.min(replicas, nodes.size());
    if (count == 0) {
      return List.of();
    }
    int shard = chunk.shard();
    PreferenceList order = preferenceLists[shard];
    if (order == null || order.nodes().size() < count) {
      order =
          new PreferenceList(
              order(shard, Math.min(nodes.size(), Math.max(count, INITIAL_LIST_LENGTH))));
      preferenceLists[shard] = order;
    }
    return order.nodes().subList(0, count);
  }

  private List<NodeId> order(int shard, int length) {
    int owner = shardOwners[shard];
    List<NodeId> order = new ArrayList<>(List.of(nodes.get(owner)));
    BitSet placed = new BitSet();
    placed.set(owner);
    Set<String> usedHosts = new HashSet<>(Set.of(hosts.get(nodes.get(owner))));
    int allHosts = Set.copyOf(hosts.values()).size();
    RingPosition start = ChunkId.startOfShard(shard);
    IntPredicate place =
        node -> {
          placed.set(node);
          order.add(nodes.get(node));
          return order.size() == length;
        };
    if (length > 1 && allHosts > 1) {
      tokens.firstBackwards(
          start,
          node ->
              usedHosts.add(hosts.get(nodes.get(node)))
                  && (place.test(node) || usedHosts.size() == allHosts));
    }
    if (order.size() < length) {
      tokens.firstBackwards(start, node -> !placed.get(node) && place.test(node));
    }
    return List.copyOf(order);
  }

  /** Returns the nodes before and after a node in the order of ids, as Ringo displays the ring. */
  public List<NodeId> neighbours(NodeId node) {
    int at = nodes.indexOf(node);
    return List.of(
        nodes.get(Math.floorMod(at - 1, nodes.size())), nodes.get((at + 1) % nodes.size()));
  }
}
