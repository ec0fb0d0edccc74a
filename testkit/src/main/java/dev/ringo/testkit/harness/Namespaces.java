package dev.ringo.testkit.harness;

import java.io.UncheckedIOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Network namespaces of Linux, one for each node, linked to a switch in another namespace. The test
 * reaches the nodes over a link of its own.
 *
 * <pre>
 * test  .1 --- hub: bridge --- place 0, .10
 *                         \--- place 1, .11 ...
 * </pre>
 *
 * A network partition adds an entry to the neighbour tables of both sides, which maps the other's
 * address to an unused hardware address. So packets are lost silently, as in a broken network. To
 * refuse connections, a node's namespace gets the other's address too, at which no port is open.
 */
final class Namespaces implements AutoCloseable {

  private static final int PORT = 25520;
  private static final int HTTP_PORT = 15000;
  private static final int FIRST_HOST = 10;

  /** Number of subnets in 198.18.0.0/15, the addresses for tests of networks (RFC 2544). */
  private static final int SUBNETS = 128;

  private static final String BITS = "/22";

  private static final String UNUSED_MAC = "02:00:00:00:00:01";

  /**
   * Prefix of all names. Namespace names continue with the test's process id, so that a later test
   * can clean up after a killed one. Link names continue with the subnet number.
   */
  private static final String PREFIX = "ringo-test-";

  private static final Pattern LEFTOVER = Pattern.compile(PREFIX + "(\\d+)-\\d+-\\S+");
  private static final AtomicInteger COUNT = new AtomicInteger();

  /** A change in a node's namespace, and the command that undoes it. */
  private record Fault(NodeLocation from, String begin, String end) {}

  private final int number = COUNT.incrementAndGet();
  private final String name = PREFIX + ProcessHandle.current().pid() + "-" + number;
  private final String hub = name + "-hub";
  private final int subnet;
  private final Set<Fault> faults = new LinkedHashSet<>();
  private int locations;

  /** Returns the reason if this machine does not support namespaces. */
  static Optional<String> unsupportedReason() {
    return Attempt.FAILURE;
  }

  private static final class Attempt {

    private static final Optional<String> FAILURE = failure();

    private static Optional<String> failure() {
      try (Namespaces attempt = new Namespaces()) {
        NodeLocation location = attempt.newLocation();
        SystemCommand.ip(
            String.join(" ", location.prefix().subList(1, location.prefix().size())) + " true");
        return Optional.empty();
      } catch (IllegalStateException | UncheckedIOException e) {
        return Optional.of(
            "network namespaces require Linux, root and ip of iproute2 (" + e.getMessage() + ")");
      }
    }
  }

  Namespaces() {
    removeLeftovers();
    SystemCommand.ip("netns add " + hub);
    try {
      subnet = linkToFreeSubnet();
      String link = PREFIX + subnet;
      SystemCommand.ip("addr add " + hostOfTest() + BITS + " dev " + link);
      SystemCommand.ip("link set " + link + " up");
      SystemCommand.ipIn(
          hub,
          "link add switch type bridge",
          "link set switch up",
          "link set test master switch",
          "link set test up");
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  /**
   * Links the hub to a subnet in which this machine has no address, and returns the subnet's
   * number. The name of the link reserves the subnet among tests that begin at the same time.
   */
  private int linkToFreeSubnet() {
    String taken = SystemCommand.ip("-o -4 addr show to 198.18.0.0/15");
    int first = (int) (ProcessHandle.current().pid() % SUBNETS);
    return IntStream.range(first, first + SUBNETS)
        .map(number -> number % SUBNETS)
        .filter(number -> !taken.contains(" " + address(number, 1) + BITS))
        .filter(this::linkTo)
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("all of 198.18.0.0/15 is taken"));
  }

  /** Links the hub to a subnet. Returns false if another test uses the subnet. */
  private boolean linkTo(int number) {
    try {
      SystemCommand.ip("link add " + PREFIX + number + " type veth peer name test netns " + hub);
      return true;
    } catch (IllegalStateException e) {
      if (e.getMessage().contains("File exists")) {
        return false;
      }
      throw e;
    }
  }

  private static String address(int subnet, int host) {
    return "198.%d.%d.%d".formatted(18 + subnet / 64, subnet % 64 * 4 + host / 256, host % 256);
  }

  synchronized NodeLocation newLocation() {
    int location = locations++;
    String host = address(subnet, FIRST_HOST + location);
    String namespace = name + "-" + location;
    SystemCommand.ip("netns add " + namespace);
    SystemCommand.ipIn(
        hub,
        "link add p" + location + " type veth peer name eth0 netns " + namespace,
        "link set p" + location + " master switch",
        "link set p" + location + " up");
    SystemCommand.ipIn(
        namespace, "link set lo up", "addr add " + host + BITS + " dev eth0", "link set eth0 up");
    // An address that is only there to refuse connections must stay invisible to other nodes.
    SystemCommand.ip("netns exec " + namespace + " sysctl -qw net.ipv4.conf.all.arp_ignore=1");
    return new NodeLocation(host, PORT, HTTP_PORT, List.of("ip", "netns", "exec", namespace));
  }

  /** Returns the address of the test's own process. */
  String hostOfTest() {
    return address(subnet, 1);
  }

  private static String namespaceOf(NodeLocation location) {
    return location.prefix().get(location.prefix().size() - 1);
  }

  void partition(NodeLocation one, NodeLocation other) {
    partitionOneWay(one, other);
    partitionOneWay(other, one);
  }

  void partitionOneWay(NodeLocation from, NodeLocation to) {
    begin(
        new Fault(
            from,
            "neigh replace " + to.host() + " lladdr " + UNUSED_MAC + " dev eth0 nud permanent",
            "neigh del " + to.host() + " dev eth0"));
  }

  /** Closes the connections between two nodes, and refuses new ones. */
  void refuse(NodeLocation one, NodeLocation other) {
    begin(refusal(one, other));
    begin(refusal(other, one));
    closeConnections(one, other);
    closeConnections(other, one);
  }

  /** Closes the connections to a node, as idle ones would not notice the refusal. */
  private static void closeConnections(NodeLocation from, NodeLocation to) {
    SystemCommand.ip("netns exec " + namespaceOf(from) + " ss -K dst " + to.host());
  }

  private static Fault refusal(NodeLocation from, NodeLocation to) {
    String address = to.host() + "/32 dev lo";
    return new Fault(from, "addr add " + address, "addr del " + address);
  }

  private synchronized void begin(Fault partition) {
    if (faults.add(partition)) {
      SystemCommand.ipIn(namespaceOf(partition.from), partition.begin);
    }
  }

  synchronized void heal() {
    for (Fault partition : faults) {
      SystemCommand.ipIn(namespaceOf(partition.from), partition.end);
    }
    faults.clear();
  }

  @Override
  public void close() {
    remove(namespace -> namespace.startsWith(name + "-"));
  }

  /** Removes the namespaces of tests that have terminated, with the processes in them. */
  private static void removeLeftovers() {
    remove(
        name -> {
          Matcher matcher = LEFTOVER.matcher(name);
          return matcher.matches() && ProcessHandle.of(Long.parseLong(matcher.group(1))).isEmpty();
        });
  }

  private static void remove(Predicate<String> which) {
    for (String name : all()) {
      if (which.test(name)) {
        remove(name);
      }
    }
  }

  private static List<String> all() {
    // Each line is a name, which an id in parentheses may follow.
    return SystemCommand.ip("netns list").lines().map(line -> line.split(" ", 2)[0]).toList();
  }

  private static void remove(String name) {
    try {
      SystemCommand.ip("netns pids " + name)
          .lines()
          .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid.strip())).stream())
          .forEach(ProcessHandle::destroyForcibly);
      SystemCommand.ip("netns del " + name);
    } catch (IllegalStateException | UncheckedIOException e) {
      // Another test may have removed the namespace.
      if (all().contains(name)) {
        throw e;
      }
    }
  }
}
