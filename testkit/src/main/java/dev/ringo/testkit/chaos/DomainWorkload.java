package dev.ringo.testkit.chaos;

import dev.ringo.testkit.harness.GatewayClient;
import dev.ringo.testkit.harness.InParallel;
import dev.ringo.testkit.harness.ProcessHarness;
import dev.ringo.testkit.history.DomainChecker;
import dev.ringo.testkit.history.DomainHistory;
import dev.ringo.testkit.history.DomainHistory.Outcome;
import dev.ringo.testkit.history.DomainReport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Puts and gets in domains, over HTTP. Each writer uses one domain only, so that a domain that does
 * not respond does not delay the others.
 */
final class DomainWorkload extends Workload {

  private enum Read {
    ANSWERED,
    UNANSWERED
  }

  private static final Duration OPERATION_TIMEOUT = Duration.ofSeconds(60);
  private static final int MAX_REPETITIONS = 1_000;
  private static final int LARGE_VALUE_ONE_IN = 50;

  /** Reserves history capacity for the final read of all keys. */
  private static final int MAX_OPERATIONS = DomainHistory.DEFAULT_LIMIT / 2;

  private final DomainHistory history = new DomainHistory();
  private final List<String> domains;
  private final Map<String, Keys> keys;
  private final Function<String, GatewayClient> clients;

  /** Clients whose operations are not part of the history. */
  private final Function<String, GatewayClient> unchecked;

  DomainWorkload(ChaosOptions options, ProcessHarness cluster) {
    super(options);
    domains = IntStream.range(0, options.domains).mapToObj(i -> "chaos-" + i).toList();
    keys = domains.stream().collect(Collectors.toMap(domain -> domain, domain -> new Keys()));
    clients = domain -> GatewayClient.of(cluster, domain, history, OPERATION_TIMEOUT);
    unchecked = domain -> GatewayClient.of(cluster, domain, new DomainHistory(), OPERATION_TIMEOUT);
  }

  @Override
  void start() {
    domains.forEach(domain -> clients.apply(domain).create());
    gaps.begin(domains);
    run(options.writers, this::writer);
    run(options.readers, number -> reader());
  }

  private Runnable writer(int writer) {
    String domain = domains.get(writer % domains.size());
    GatewayClient client = clients.apply(domain);
    int[] number = {0};
    return () -> {
      String name = domain + "/" + writer + "/" + number[0]++ + " ";
      Outcome outcome = client.put(keys.get(domain).toPut(), name.repeat(repetitions()));
      count(outcome);
      if (outcome == Outcome.STORED) {
        gaps.acknowledged(domain);
      }
    };
  }

  /** Returns how often a value repeats its label. A small fraction of the values is large. */
  private static int repetitions() {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    return 1 + random.nextInt(random.nextInt(LARGE_VALUE_ONE_IN) == 0 ? MAX_REPETITIONS : 10);
  }

  private Runnable reader() {
    Map<String, GatewayClient> clientsByDomain = new ConcurrentHashMap<>();
    return () -> {
      String domain = domains.get(ThreadLocalRandom.current().nextInt(domains.size()));
      GatewayClient client = clientsByDomain.computeIfAbsent(domain, clients);
      boolean isAnswered = client.get(keys.get(domain).toGet()).isPresent();
      count(isAnswered ? Read.ANSWERED : Read.UNANSWERED);
    };
  }

  @Override
  boolean isHistoryFull() {
    return history.size() > MAX_OPERATIONS;
  }

  /** Returns true, as a domain continues with the replicas left. {@code --settle} gives it time. */
  @Override
  boolean toleratesLoss(int nodes) {
    return true;
  }

  @Override
  Findings check() {
    Map<String, String> unavailable = new ConcurrentSkipListMap<>();
    InParallel.run(domains.size(), domains.size(), i -> readAll(domains.get(i), unavailable));
    DomainReport report = DomainChecker.check(history);
    return findings("domain", unavailable, report, report.isClean());
  }

  /**
   * Gets every key of a domain, up to the first that cannot be read. This exposes lost values and
   * domains that remain unavailable.
   */
  private void readAll(String domain, Map<String, String> unavailable) {
    GatewayClient client = clients.apply(domain);
    for (long i = 0; i < keys.get(domain).count() && !unavailable.containsKey(domain); i++) {
      if (client.get(Keys.key(i)).isEmpty()) {
        unavailable.put(domain, Keys.key(i));
      }
    }
  }

  List<String> domains() {
    return domains;
  }

  /** Returns the first key that cannot be read, or has other values in a copy of its domain. */
  Optional<String> firstDifference(String domain, String copy) {
    GatewayClient original = unchecked.apply(domain);
    GatewayClient other = unchecked.apply(copy);
    return LongStream.range(0, keys.get(domain).count())
        .mapToObj(Keys::key)
        .filter(
            key ->
                !original
                    .get(key)
                    .flatMap(values -> other.get(key).map(values::equals))
                    .orElse(false))
        .findFirst();
  }

  @Override
  public String toString() {
    return String.format(
        "%,d puts acknowledged, %,d unknown, %,d not stored; %,d gets, %,d without an answer",
        countOf(Outcome.STORED),
        countOf(Outcome.UNKNOWN),
        countOf(Outcome.NOT_STORED),
        countOf(Read.ANSWERED),
        countOf(Read.UNANSWERED));
  }
}
