package dev.ringo.standby;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.NotUsed;
import akka.actor.typed.ActorSystem;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import dev.ringo.format.Digests;
import dev.ringo.format.Metadata;
import dev.ringo.format.file.Erasure;
import dev.ringo.format.file.MetadataCodec;
import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.CatalogEntry;
import dev.ringo.metadata.host.MetadataLog;
import dev.ringo.metadata.image.DomainImage;
import dev.ringo.metadata.image.ErasuresImage;
import dev.ringo.metadata.image.MetadataImage;
import dev.ringo.model.FailedResult;
import dev.ringo.model.Failure;
import dev.ringo.model.GetOptions;
import dev.ringo.model.ReadException;
import dev.ringo.model.Scan;
import dev.ringo.model.ScanCursor;
import dev.ringo.model.ScanResult;
import dev.ringo.model.Value;
import dev.ringo.objects.Attributes;
import dev.ringo.objects.EntryKind;
import dev.ringo.objects.ObjectEntry;
import dev.ringo.objects.ObjectVersion;
import dev.ringo.objects.Upload;
import dev.ringo.objects.VersionId;
import dev.ringo.objects.search.EntryFilter;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.request.Paged;
import dev.ringo.request.Refusals;
import dev.ringo.request.object.ObjectLog;
import dev.ringo.request.scan.Scans;
import dev.ringo.retention.Decision;
import dev.ringo.ring.DomainName;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a mirror reads of a domain. None of it delays writes or compaction. Stages and streams fail
 * with a {@link ReadException}. Thread-safe.
 */
public final class MirrorReads {
  private static final int PARALLELISM = 32;

  private static final Failure RECREATED =
      new Failure(Failure.Reason.NO_SUCH_DOMAIN, "the domain was deleted and created again");

  /**
   * A live version, or a value of a domain that is no bucket.
   *
   * @param hash covers its key, id, content, metadata, tags and lock
   */
  public record Hashed(ScanResult.Entry entry, String hash) {}

  /** The live entries of a page, and the cursor after it. */
  public record HashedPage(List<Hashed> entries, ScanCursor next) {}

  private final ActorSystem<?> system;
  private final MetadataLog log;
  private final Catalog catalog;
  private final ObjectLog objects;

  /** By identity. The sum grows with each erasure that is added or extended. */
  private final LoadingCache<ErasuresImage.OfDomain, Long> erasureSums =
      Caffeine.newBuilder()
          .weakKeys()
          .build(all -> all.erasures().values().stream().mapToLong(it -> it.upTo() + 1).sum());

  public MirrorReads(ActorSystem<?> system, MetadataLog log, Catalog catalog, ObjectLog objects) {
    this.system = system;
    this.log = log;
    this.catalog = catalog;
    this.objects = objects.with(GetOptions.within(Standbys.TIMEOUT).skippingExpired());
  }

  /**
   * Returns the first chunk of a domain, with all committed changes of its policy in the catalog.
   */
  static CompletionStage<ChunkInfo> resolve(Catalog catalog, DomainName name) {
    return catalog
        .resolveName(name, Standbys.TIMEOUT)
        .thenApply(ReadException::nameOrThrow)
        .thenApply(
            internalName -> {
              CatalogEntry found =
                  catalog
                      .find(internalName)
                      .orElseThrow(() -> new ReadException(Failure.NO_SUCH_DOMAIN));
              if (found.table()) {
                throw new ReadException(Refusals.of(Decision.OTHER_KIND));
              }
              return found.firstChunk();
            });
  }

  /** Like {@link #resolve}, but fails if the domain has another creation id. */
  public CompletionStage<ChunkInfo> find(Standbys.Pair pair) {
    return resolve(catalog, pair.name())
        .thenApply(
            found -> {
              if (found.creation() != pair.creation()) {
                throw new ReadException(RECREATED);
              }
              return found;
            });
  }

  /** Returns a text that changes whenever the policy or the erasures of a domain do. */
  public String revisionOf(DomainName internalName) {
    MetadataImage image = log.image();
    long offset = image.domains().find(internalName).map(DomainImage::policyOffset).orElse(0L);
    return offset + "-" + erasureSums.get(image.erasures().of(internalName));
  }

  public Stream<Erasure> erasuresOf(DomainName internalName) {
    return log.image().erasures().allOf(internalName);
  }

  /**
   * Returns a page of the log. The manifest of a removed object becomes the abort of its upload,
   * since an earlier page may have lacked its parts. The parts of a live one have never been
   * compacted.
   */
  public CompletionStage<ScanResult> changes(DomainName internalName, Scan scan, int max) {
    return objects
        .changes(internalName, scan, max)
        .thenCompose(
            result ->
                result instanceof ScanResult.Page page
                        && page.entries().stream().anyMatch(MirrorReads::isManifest)
                    ? Source.from(page.entries())
                        .mapAsync(PARALLELISM, entry -> abortIfRemoved(internalName, entry))
                        .runWith(Sink.seq(), system)
                        .thenApply(
                            entries -> new ScanResult.Page(entries, page.later(), page.more()))
                    : completedFuture(result))
        .handle(
            (page, thrown) ->
                thrown == null ? page : new ScanResult.ScanFailed(ReadException.failureOf(thrown)));
  }

  /** Returns the cursor after the last committed entry. */
  public CompletionStage<ScanCursor> endOf(DomainName internalName) {
    return objects
        .heads(internalName, Scans.END, 1)
        .thenApply(end -> ((ScanResult.Page) FailedResult.orThrow(end)).next());
  }

  private static boolean isManifest(ScanResult.Entry entry) {
    return Attributes.of(entry.value().metadata()).kind() == EntryKind.MANIFEST;
  }

  private CompletionStage<ScanResult.Entry> abortIfRemoved(
      DomainName domain, ScanResult.Entry entry) {
    if (!isManifest(entry)) {
      return completedFuture(entry);
    }
    ObjectEntry manifest = ObjectLog.entryOf(entry.value());
    Value abort =
        new Value(manifest.id(), new byte[0])
            .withMetadata(Upload.endOf(Upload.idOf(manifest).orElseThrow()));
    return versionOf(domain, entry)
        .thenApply(
            live ->
                live.isPresent() ? entry : new ScanResult.Entry(entry.key(), abort, entry.next()));
  }

  private CompletionStage<Optional<ObjectVersion>> versionOf(
      DomainName domain, ScanResult.Entry entry) {
    ObjectEntry stored = ObjectLog.entryOf(entry.value());
    return stored.kind().isVersion()
        ? objects.describe(domain, entry.key(), Optional.of(new VersionId(stored.origin())))
        : completedFuture(Optional.empty());
  }

  /**
   * Streams the hashes of what readers see, in log order, in pages of up to {@code max} entries.
   */
  public Source<HashedPage, NotUsed> hashes(DomainName internalName, ScanCursor from, int max) {
    return Paged.all(() -> hashes(internalName, Scan.of(from), max));
  }

  private CompletionStage<Paged<HashedPage>> hashes(DomainName domain, Scan scan, int max) {
    return objects
        .changes(domain, scan, max)
        .thenApply(result -> (ScanResult.Page) FailedResult.orThrow(result))
        .thenCompose(
            page ->
                Source.from(page.entries())
                    .mapAsync(PARALLELISM, entry -> hash(domain, entry))
                    .mapConcat(hashed -> hashed.stream().toList())
                    .runWith(Sink.seq(), system)
                    .thenApply(
                        live ->
                            new Paged<>(
                                new HashedPage(live, page.next()),
                                page.moreFor(true).map(more -> () -> hashes(domain, more, max)))));
  }

  private CompletionStage<Optional<Hashed>> hash(DomainName domain, ScanResult.Entry entry) {
    Metadata metadata = entry.value().metadata();
    if (!catalog.policy(domain).marksBucket()) {
      return completedFuture(Optional.of(hash(entry, metadata, 0)));
    }
    return versionOf(domain, entry)
        .thenApply(live -> live.filter(it -> it.entry().id().equals(entry.value().entry())))
        .thenCompose(
            live ->
                live.isEmpty()
                    ? completedFuture(Optional.empty())
                    : missingParts(domain, entry)
                        .thenApply(
                            missing ->
                                Optional.of(
                                    hash(
                                        entry,
                                        live.get().attributes().applyTo(metadata),
                                        missing))));
  }

  private CompletionStage<Integer> missingParts(DomainName domain, ScanResult.Entry entry) {
    Optional<Value.Multipart> object = entry.value().assembled().multipart();
    if (object.isEmpty()) {
      return completedFuture(0);
    }
    long[] upload = {Upload.idOf(ObjectLog.entryOf(entry.value())).orElseThrow().value()};
    return objects
        .parts(object.get())
        .list()
        .thenApply(
            parts ->
                parts.items().stream()
                    .map(it -> it.origin().value())
                    .collect(Collectors.toCollection(HashSet::new)))
        .thenCompose(
            missing ->
                objects
                    .forEachSummary(
                        domain,
                        entry.key(),
                        new EntryFilter.OfUploads(upload, true),
                        it -> missing.remove(it.subject()))
                    .thenApply(done -> missing.size()));
  }

  private static Hashed hash(ScanResult.Entry entry, Metadata metadata, int missingParts) {
    MessageDigest digest = Digests.sha256();
    String content = entry.value().version().sha256().orElseThrow();
    digest.update(MetadataCodec.toJson(metadata).getBytes(StandardCharsets.UTF_8));
    digest.update(
        (entry.value().entry() + " " + content + " " + missingParts + " ")
            .getBytes(StandardCharsets.UTF_8));
    return new Hashed(entry, HexFormat.of().formatHex(digest.digest(entry.key())));
  }
}
