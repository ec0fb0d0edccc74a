package dev.ringo.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.actor.typed.ActorSystem;
import com.typesafe.config.Config;
import dev.ringo.format.Arrival;
import dev.ringo.job.JobQueue;
import dev.ringo.job.Jobs;
import dev.ringo.job.Step;
import dev.ringo.journal.ConfigSection;
import dev.ringo.maintenance.RequestingJob;
import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.clock.ClusterClock;
import dev.ringo.metadata.clock.TrustedTime;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.objects.Bucket;
import dev.ringo.objects.Upload;
import dev.ringo.objects.search.Match;
import dev.ringo.request.object.ObjectLog;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Aborts multipart uploads that have received no part for a long time. A bucket is cleaned by the
 * node on which the ring places its first chunk.
 */
public final class UploadCleaner {

  private static final Logger LOG = LoggerFactory.getLogger(UploadCleaner.class);
  private static final String SETTING = "value.abandoned-upload-age";
  private static final Duration MAX_FIRST_DELAY = Duration.ofMinutes(10);
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration BUCKET_TIMEOUT = Duration.ofHours(1);
  private static final int PASSES_PER_AGE = 10;

  private final ActorSystem<?> system;
  private final ClusterView view;
  private final Catalog catalog;
  private final ObjectStore objects;
  private final Duration maxAge;

  public UploadCleaner(
      ActorSystem<?> system,
      ClusterView view,
      Catalog catalog,
      ObjectStore objects,
      Duration maxAge) {
    this.system = system;
    this.view = view;
    this.catalog = catalog;
    this.objects = objects;
    this.maxAge = maxAge;
  }

  /** Starts the periodic cleaning on a storage node. */
  public static void start(
      ActorSystem<?> system,
      ClusterView view,
      ClusterClock clock,
      Catalog catalog,
      ObjectStore objects,
      Jobs jobs) {
    Config ringo = system.settings().config().getConfig("ringo");
    Duration maxAge = ringo.getDuration(SETTING);
    new ConfigSection(ringo, "ringo").require(maxAge.toSeconds() >= 1, SETTING, "at least 1 s");
    Duration interval = maxAge.dividedBy(PASSES_PER_AGE);
    UploadCleaner cleaner = new UploadCleaner(system, view, catalog, objects, maxAge);
    // The empty item queues all buckets.
    JobQueue<Optional<DomainName>> queue = new JobQueue<>();
    queue.addAfter(Optional.empty(), Collections.min(List.of(interval, MAX_FIRST_DELAY)));
    jobs.start(
        "upload-cleanup",
        queue,
        new RequestingJob<>() {
          @Override
          public Step step(Optional<DomainName> bucket) {
            if (bucket.isEmpty()) {
              catalog.buckets().map(Optional::of).forEach(queue::add);
              return Step.after(interval);
            } else if (catalog.removalPause().isEmpty()) {
              clock.trusted().ifPresent(now -> cleaner.clean(bucket.get(), now));
            }
            return Step.DONE;
          }

          @Override
          public String describe(Optional<DomainName> bucket) {
            return bucket.map(DomainName::toString).orElse("all buckets");
          }
        });
  }

  /** Cleans a bucket once, if this node maintains it. Blocks. */
  public void clean(DomainName name, TrustedTime now) {
    new LocalBuckets(catalog, view).find(name).ifPresent(bucket -> abortOld(bucket, now));
  }

  private void abortOld(Bucket bucket, TrustedTime now) {
    ObjectStore store = objects.within(REQUEST_TIMEOUT);
    MultipartUploads uploads = store.uploads(bucket);
    long aborted =
        uploads
            .index()
            .all("")
            .filter(upload -> isOld(upload.initiated(), now))
            .mapAsync(
                1,
                upload ->
                    lastActivity(store.log(), bucket, upload)
                        .thenCompose(
                            last ->
                                isOld(last, now)
                                    ? uploads.abort(upload.key(), upload.id())
                                    : completedFuture(false)))
            .completionTimeout(BUCKET_TIMEOUT)
            .runFold(0L, (count, wasOpen) -> wasOpen ? count + 1 : count, system)
            .toCompletableFuture()
            .join();
    if (aborted > 0) {
      LOG.info("Aborted {} abandoned multipart uploads in {}", aborted, bucket.name());
    }
  }

  private boolean isOld(Instant time, TrustedTime now) {
    return time.plus(maxAge).isBefore(now.reachedSince(time));
  }

  /** A restored entry counts from its arrival, because the manifest may still follow. */
  private static CompletionStage<Instant> lastActivity(
      ObjectLog log, Bucket bucket, Upload upload) {
    AtomicLong last = new AtomicLong();
    Consumer<Match> fold =
        head ->
            last.accumulateAndGet(
                head.scan().arrival().map(Arrival::second).orElse(head.entry().id().seconds()),
                Math::max);
    return log.forEachOfUpload(bucket.name(), Upload.indexKey(upload.key()), upload.id(), fold)
        .thenCompose(
            done ->
                log.forEachOfUpload(bucket.name(), upload.key().getBytes(UTF_8), upload.id(), fold))
        .thenApply(done -> Instant.ofEpochSecond(last.get() + 1));
  }
}
