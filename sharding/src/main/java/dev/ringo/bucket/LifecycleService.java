package dev.ringo.bucket;

import akka.actor.typed.ActorSystem;
import com.typesafe.config.Config;
import dev.ringo.job.JobQueue;
import dev.ringo.job.Jobs;
import dev.ringo.job.Step;
import dev.ringo.journal.ConfigSection;
import dev.ringo.maintenance.RequestingJob;
import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.CatalogEntry;
import dev.ringo.metadata.clock.ClusterClock;
import dev.ringo.metadata.clock.TrustedTime;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.objects.Bucket;
import dev.ringo.objects.Lifecycle;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/**
 * The job that runs a {@link LifecyclePass} over each of this node's buckets every day, and when
 * its rules change. A step handles one page, so buckets take turns.
 */
public final class LifecycleService implements RequestingJob<DomainName> {

  private static final String SETTING = "value.lifecycle-day";
  private static final Duration MAX_INTERVAL = Duration.ofMinutes(1);
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);
  private static final int MIN_CHECKS_PER_DAY = 20;

  private final ActorSystem<?> system;
  private final Catalog catalog;
  private final LocalBuckets buckets;
  private final ObjectStore store;
  private final Supplier<Optional<TrustedTime>> clock;
  private final Duration day;
  private final Map<DomainName, LifecyclePass> passes = new HashMap<>();

  /** When new rules take effect. */
  private final Map<DomainName, Long> startNanos = new HashMap<>();

  private LifecycleService(
      ActorSystem<?> system,
      ClusterView view,
      Catalog catalog,
      ObjectStore objects,
      Supplier<Optional<TrustedTime>> clock,
      Duration day) {
    this.system = system;
    this.catalog = catalog;
    this.buckets = new LocalBuckets(catalog, view);
    this.store = objects.within(REQUEST_TIMEOUT);
    this.clock = clock;
    this.day = day;
  }

  /** Starts the service on a storage node. */
  public static void start(
      ActorSystem<?> system,
      ClusterView view,
      ClusterClock clock,
      Catalog catalog,
      ObjectStore objects,
      Jobs jobs) {
    Config ringo = system.settings().config().getConfig("ringo");
    Duration day = ringo.getDuration(SETTING);
    new ConfigSection(ringo, "ringo").require(day.toSeconds() >= 1, SETTING, "at least 1 s");
    LifecycleService service =
        new LifecycleService(system, view, catalog, objects, clock::trusted, day);
    JobQueue<DomainName> queue = new JobQueue<>();
    catalog.subscribe(
        name -> {
          if (service.hasRules(name)) {
            queue.add(name);
          }
        });
    catalog.buckets().filter(service::hasRules).forEach(queue::add);
    jobs.start("lifecycle", queue, service);
  }

  private boolean hasRules(DomainName name) {
    return !catalog.isDeleted(name) && !catalog.policy(name).bucket().rules().lifecycle().isEmpty();
  }

  private Duration interval() {
    return Collections.min(List.of(MAX_INTERVAL, day.dividedBy(MIN_CHECKS_PER_DAY)));
  }

  @Override
  public Step step(DomainName name) {
    Optional<Bucket> bucket = buckets.find(name).filter(it -> !it.rules().lifecycle().isEmpty());
    if (bucket.isEmpty()) {
      passes.remove(name);
      startNanos.remove(name);
      return hasRules(name) ? Step.after(interval()) : Step.DONE;
    }
    return clock.get().map(now -> advance(bucket.get(), now)).orElse(Step.after(interval()));
  }

  private Step advance(Bucket bucket, TrustedTime now) {
    Lifecycle rules = new Lifecycle(bucket.rules().lifecycle(), day);
    LifecyclePass pass = passes.get(bucket.name());
    if (pass == null || !pass.applies(rules)) {
      // Wait before applying new rules, so that a wrong one can be taken back.
      startNanos.put(
          bucket.name(), System.nanoTime() + Math.min(MAX_INTERVAL.toNanos(), day.toNanos() / 5));
      pass = firstPass(bucket, rules, now);
    } else if (pass.isOutdated(now)) {
      pass = new LifecyclePass(system, store, rules, now);
    }
    passes.put(bucket.name(), pass);
    long wait = startNanos.get(bucket.name()) - System.nanoTime();
    if (wait > 0) {
      return Step.after(Duration.ofNanos(wait));
    } else if (pass.isDone()
        || !catalog.mayRemoveUnder(bucket.name(), bucket.policy()).toCompletableFuture().join()) {
      return Step.after(interval());
    }
    pass.advance(bucket, now);
    return Step.MORE;
  }

  /**
   * Begins at a random key, so that all keys get their turn even if the node always restarts before
   * a pass ends. A stored position would keep a key after its erasure.
   */
  private LifecyclePass firstPass(Bucket bucket, Lifecycle rules, TrustedTime now) {
    LifecyclePass pass = new LifecyclePass(system, store, rules, now);
    long oldest = bucket.policy().first();
    long end = catalog.find(bucket.name()).map(CatalogEntry::chunks).orElse(0L);
    long chunk = ThreadLocalRandom.current().nextLong(oldest, Math.max(oldest + 1, end));
    if (chunk > oldest) {
      pass.skipToKeyIn(bucket, chunk);
    }
    return pass;
  }
}
