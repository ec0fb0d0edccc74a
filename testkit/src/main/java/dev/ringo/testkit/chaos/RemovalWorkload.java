package dev.ringo.testkit.chaos;

import dev.ringo.httpclient.GatewayRequest;
import dev.ringo.httpclient.GatewayResponse;
import dev.ringo.httpclient.GatewayTransport;
import dev.ringo.httpclient.RequestBody;
import dev.ringo.testkit.harness.GatewayClient;
import dev.ringo.testkit.harness.ProcessHarness;
import dev.ringo.testkit.harness.ProcessNode;
import dev.ringo.testkit.history.DomainHistory;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Checks gets and key listings while values are erased or expire. One client puts keys in ascending
 * order, so it knows which keys every reply must contain. A request may fail, but a successful
 * reply must be complete.
 */
final class RemovalWorkload extends Workload {

  /** How values leave the domain. */
  enum Removal {
    ERASURE,
    EXPIRY
  }

  private enum Outcome {
    CHECKED,
    UNANSWERED,
    REMOVED
  }

  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration SETUP_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration RETENTION = Duration.ofSeconds(30);

  /** Allows for timestamps in whole seconds, and for the clocks of the nodes. */
  private static final Duration GUARANTEED_RETENTION = RETENTION.minusSeconds(5);

  private static final Duration MAX_EXPIRY_DELAY = Duration.ofMinutes(10);

  private static final int PUTS_PER_ERASURE = 40;
  private static final int PAGE_KEYS = 50;
  private static final int VALUE_REPETITIONS = 50;
  private static final int MAX_VIOLATIONS = 20;
  private static final Pattern KEY = Pattern.compile("\"key\":\"(\\d+)\"");

  private final ProcessHarness cluster;
  private final Removal removal;
  private final String domain;
  private final GatewayTransport transport = new GatewayTransport(Optional.empty(), TIMEOUT);

  /** The acknowledged keys that nobody tried to erase, and when their puts began. */
  private final NavigableMap<Integer, Instant> stored = new TreeMap<>();

  /** The keys whose erasure all nodes have completed. */
  private final Set<Integer> erased = new HashSet<>();

  private final List<String> violations = new CopyOnWriteArrayList<>();
  private int puts;

  RemovalWorkload(ChaosOptions options, ProcessHarness cluster, Removal removal) {
    super(options);
    this.cluster = cluster;
    this.removal = removal;
    this.domain = "chaos-" + removal.name().toLowerCase(Locale.ROOT);
  }

  @Override
  void start() {
    GatewayClient.of(cluster, domain, new DomainHistory(), SETUP_TIMEOUT).create();
    if (removal == Removal.EXPIRY) {
      String policy = "/mon/retention/" + domain + "?keep=" + RETENTION.toSeconds() + "s";
      Awaitility.await("the retention policy")
          .atMost(SETUP_TIMEOUT)
          .until(() -> send(GatewayRequest.of("POST", policy)).isPresent());
    }
    gaps.begin(List.of(domain));
    run(1, client -> this::step);
  }

  private void step() {
    put(puts++);
    int key = ThreadLocalRandom.current().nextInt(puts);
    if (removal == Removal.ERASURE && puts % PUTS_PER_ERASURE == 0) {
      erase(key);
    }
    boolean isAnswered = puts % 2 == 0 ? checkGet(key) : checkPageAfter(key);
    count(isAnswered ? Outcome.CHECKED : Outcome.UNANSWERED);
  }

  private void put(int key) {
    Instant start = Instant.now();
    RequestBody value = RequestBody.of(valueOf(key).getBytes(StandardCharsets.US_ASCII));
    if (send(request("POST", "/" + text(key)).withBody(value))
        .filter(reply -> reply.startsWith("[\"ok\""))
        .isPresent()) {
      stored.put(key, start);
      gaps.acknowledged(domain);
    }
  }

  private void erase(int key) {
    if (stored.remove(key) != null && tryErase(key)) {
      erased.add(key);
    }
  }

  /** Erases a key. Returns whether all nodes have completed the erasure. */
  private boolean tryErase(int key) {
    return send(request("DELETE", "/" + text(key)))
        .filter(reply -> reply.contains("\"working\":[]") && reply.contains("\"unreachable\":[]"))
        .isPresent();
  }

  private boolean mustExist(int key) {
    return stored.containsKey(key)
        && (removal == Removal.ERASURE
            || stored.get(key).plus(GUARANTEED_RETENTION).isAfter(Instant.now()));
  }

  /** Gets a key and checks the reply. Returns false if there is none. */
  private boolean checkGet(int key) {
    Optional<String> reply =
        send(request("GET", "/" + text(key)))
            .filter(body -> !body.endsWith("0 timeout ") && !body.endsWith("0 error "));
    if (reply.isEmpty()) {
      return false;
    }
    if (!reply.get().isEmpty()) {
      String expected = valueOf(key).length() + " ok " + valueOf(key);
      require(reply.get().equals(expected), "a get returned wrong values", key);
      require(!erased.contains(key), "a get returned an erased value", key);
    } else if (stored.containsKey(key) || erased.contains(key)) {
      require(!mustExist(key), "a get missed the value", key);
      count(Outcome.REMOVED);
    }
    return true;
  }

  /** Lists a page of keys and checks the reply. Returns false if there is none. */
  private boolean checkPageAfter(int after) {
    Optional<String> reply =
        send(request("GET", "?keys&limit=" + PAGE_KEYS + "&after=" + text(after)))
            .filter(body -> body.contains("\"end\":true"));
    if (reply.isEmpty()) {
      return false;
    }
    List<Integer> page =
        KEY.matcher(reply.get()).results().map(key -> Integer.parseInt(key.group(1))).toList();
    require(page.equals(List.copyOf(new TreeSet<>(page))), "a page is not sorted", after);
    int last = page.size() == PAGE_KEYS ? page.get(PAGE_KEYS - 1) : puts;
    for (int key : stored.subMap(after, false, last, true).keySet()) {
      require(page.contains(key) || !mustExist(key), "a page missed a key", key);
    }
    page.forEach(key -> require(!erased.contains(key), "a page has an erased key", key));
    return true;
  }

  private void require(boolean condition, String violation, int key) {
    if (!condition && violations.size() < MAX_VIOLATIONS) {
      violations.add(violation + ": " + text(key) + " at " + Instant.now());
    }
  }

  private static String text(int key) {
    return String.format(Locale.ROOT, "%010d", key);
  }

  private static String valueOf(int key) {
    return text(key).repeat(VALUE_REPETITIONS);
  }

  private GatewayRequest request(String method, String suffix) {
    return GatewayRequest.of(method, "/mon/data/" + domain + suffix);
  }

  /** Sends a request once, to a random node. Returns the body of a complete 200 reply. */
  private Optional<String> send(GatewayRequest request) {
    List<ProcessNode> nodes = cluster.nodes();
    if (nodes.isEmpty()) {
      return Optional.empty();
    }
    URI gateway = nodes.get(ThreadLocalRandom.current().nextInt(nodes.size())).gateway();
    try (GatewayResponse response = transport.send(gateway, request, TIMEOUT)) {
      String body = new String(response.readAllBytes(), StandardCharsets.ISO_8859_1);
      boolean isComplete =
          response.status() == 200 && response.header("Ringo-Incomplete").isEmpty();
      return isComplete ? Optional.of(body) : Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Checks that values are still being removed after all faults. */
  private void checkProgress() {
    if (stored.isEmpty()) {
      violations.add("no put was acknowledged");
      return;
    }
    if (countOf(Outcome.REMOVED) == 0) {
      violations.add("no value was removed under load");
    }
    int key = removal == Removal.ERASURE ? stored.lastKey() : lastOverdueKey();
    stored.remove(key);
    try {
      Awaitility.await()
          .atMost(SETUP_TIMEOUT)
          .pollInterval(Duration.ofSeconds(1))
          .until(() -> (removal == Removal.EXPIRY || tryErase(key)) && isAbsent(key));
    } catch (ConditionTimeoutException e) {
      require(false, "a value was not removed", key);
    }
  }

  /** Returns the newest key that must have expired, or the first key of a short run. */
  private int lastOverdueKey() {
    Instant limit = Instant.now().minus(MAX_EXPIRY_DELAY);
    return stored.descendingKeySet().stream()
        .filter(key -> stored.get(key).isBefore(limit))
        .findFirst()
        .orElse(stored.firstKey());
  }

  private boolean isAbsent(int key) {
    return send(request("GET", "/" + text(key))).filter(String::isEmpty).isPresent();
  }

  @Override
  Findings check() {
    Map<String, String> unavailable = new TreeMap<>();
    firstUnanswered(puts, this::checkGet).ifPresent(key -> unavailable.put(domain, text(key)));
    if (options.soak) {
      checkProgress();
    }
    String report = violations.isEmpty() ? "all guarantees held" : String.join("; ", violations);
    return findings("domain", unavailable, report, violations.isEmpty());
  }

  @Override
  public String toString() {
    return String.format(
        "%s: %,d reads checked, %,d without an answer; %,d gets of removed values; %d violations",
        domain,
        countOf(Outcome.CHECKED),
        countOf(Outcome.UNANSWERED),
        countOf(Outcome.REMOVED),
        violations.size());
  }
}
