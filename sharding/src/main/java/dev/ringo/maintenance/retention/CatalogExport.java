package dev.ringo.maintenance.retention;

import akka.actor.typed.ActorSystem;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.jr.ob.JSON;
import dev.ringo.format.file.CheckedFile;
import dev.ringo.job.Job;
import dev.ringo.job.JobQueue;
import dev.ringo.job.Step;
import dev.ringo.journal.FileJournal;
import dev.ringo.metadata.host.MetadataLog;
import dev.ringo.metadata.image.DomainImage;
import dev.ringo.metadata.image.DomainRecord;
import dev.ringo.metadata.image.DomainsImage;
import dev.ringo.metadata.image.MetadataDelta;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.retention.RetentionPolicy;
import dev.ringo.ring.DomainName;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Keeps a node's file {@code catalog} up to date, for programs that read its replicas without the
 * metadata log; see {@code docs/reference/disk-format.md}.
 */
public final class CatalogExport implements Job<Path> {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** One write serves all changes within this time. */
  private static final Duration DELAY = Duration.ofMillis(100);

  private record Content(
      Map<String, Integer> deletions, List<String> buckets, Map<String, Expired> expired) {}

  private record Expired(long first, Set<Long> retained) {}

  /** The file of an earlier process stays until there is something to export. */
  private Content written = contentOf(DomainsImage.EMPTY);

  /** The image after the last change to an exported field. */
  private volatile DomainsImage latest = DomainsImage.EMPTY;

  private CatalogExport() {}

  /** Starts the export of a node that stores replicas, if it has a disk. */
  public static void start(ActorSystem<?> system, MetadataLog log, LocalReplicaInventory local) {
    if (!local.areInMemory()) {
      CatalogExport export = new CatalogExport();
      Path file = FileJournal.directory(system).resolve("catalog");
      JobQueue<Path> queue = new JobQueue<>();
      log.subscribe(
          delta -> {
            if (isAffectedBy(delta)) {
              export.latest = delta.after().domains();
              queue.addAfter(file, DELAY);
            }
          });
      local.jobs().start("catalog-export", queue, export);
    }
  }

  static boolean isAffectedBy(MetadataDelta delta) {
    return delta.records().isEmpty()
        || delta.records().get().stream()
            .filter(DomainRecord.class::isInstance)
            .map(record -> ((DomainRecord) record).domain())
            .anyMatch(
                name ->
                    !fieldsOf(name, delta.before().domains())
                        .equals(fieldsOf(name, delta.after().domains())));
  }

  private static List<?> fieldsOf(DomainName name, DomainsImage image) {
    RetentionPolicy policy =
        image.holderOf(name).map(DomainImage::policy).orElse(RetentionPolicy.NONE);
    return List.of(image.isDeleted(name), policy.marksBucket(), policy.expired());
  }

  @Override
  public Step step(Path file) throws IOException {
    Content content = contentOf(latest);
    if (!content.equals(written)) {
      CheckedFile.replace(file, JSON.writeValueAsString(content));
      written = content;
    }
    return Step.DONE;
  }

  private static Content contentOf(DomainsImage image) {
    Content content = new Content(image.deletions(), new ArrayList<>(), new TreeMap<>());
    for (DomainImage domain : image.byName().values()) {
      RetentionPolicy policy = domain.policy();
      if (policy.marksBucket()) {
        content.buckets().add(domain.name().latin1());
      }
      if (policy.first() > 0) {
        content
            .expired()
            .put(domain.name().latin1(), new Expired(policy.first(), policy.expired().retained()));
      }
    }
    return content;
  }
}
