package dev.ringo.http.gateway.data;

import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.MediaTypes;
import akka.http.javadsl.model.headers.RawHeader;
import akka.util.ByteString;
import akka.util.ByteStringBuilder;
import dev.ringo.client.RingoClient;
import dev.ringo.http.exchange.Caller;
import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.http.exchange.Replies;
import dev.ringo.http.exchange.Route;
import dev.ringo.http.exchange.StreamedReply;
import dev.ringo.http.reply.DomainLine;
import dev.ringo.http.reply.ReplicaTotal;
import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.CatalogEntry;
import dev.ringo.model.DomainEnd;
import dev.ringo.monitoring.DomainSize;
import dev.ringo.monitoring.FootprintReports;
import dev.ringo.replica.store.DomainFootprint;
import dev.ringo.retention.RetentionPolicy;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The list of the domains that a caller may read, optionally with their sizes and ends. The last
 * line has the number of domains.
 *
 * @param only the one name to list; empty for all
 * @param withUsable whether to add the buckets that the caller may use but not read as a whole.
 *     Their lines have no sizes and no settings
 * @param confirmed whether the list is to be confirmed with the other nodes
 */
record DomainList(
    RingoClient client,
    Caller caller,
    Optional<DomainName> only,
    Optional<DomainSearch> search,
    boolean withSizes,
    boolean withEnds,
    boolean withUsable,
    Catalog catalog,
    FootprintReports footprints,
    Function<DomainName, Optional<Long>> requestCounts,
    boolean confirmed,
    Duration timeout) {

  private static final int PAGE = 500;

  private record Sizes(
      Map<DomainName, DomainSize> logical, Map<DomainName, DomainFootprint> stored) {}

  HttpResponse reply() {
    return StreamedReply.chunked(
            MediaTypes.TEXT_PLAIN.toContentTypeWithMissingCharset(),
            Page.from(
                () ->
                    confirm()
                        .thenCompose(
                            end -> page(only.flatMap(DomainName::previousInOrder), 0, end))))
        .addHeader(
            RawHeader.create(
                DomainLine.INLINE_MAX_HEADER, Integer.toString(client.limits().inline())));
  }

  /** Updates the catalog if that was requested, and returns further fields of the last line. */
  private CompletionStage<Map<String, Object>> confirm() {
    if (!confirmed || only.filter(name -> !caller.mayRead(name)).isPresent()) {
      return CompletableFuture.completedFuture(Map.of());
    }
    if (only.isEmpty()) {
      return catalog.sync(timeout).thenApply(isRead -> Map.of("confirmed", isRead));
    }
    return catalog
        .sync(timeout)
        .thenApply(
            isRead ->
                Replies.object(
                    "confirmed", isRead, "deletions", catalog.current(only.get()).deletions()));
  }

  private boolean isSelected(CatalogEntry domain) {
    return only.map(domain.visibleName()::equals).orElse(true);
  }

  private CompletionStage<Page> page(
      Optional<DomainName> after, long listed, Map<String, Object> end) {
    return client
        .domains(after, only.isPresent() ? 1 : PAGE, timeout)
        .thenApply(domains -> domains.stream().filter(this::isSelected).toList())
        .thenCompose(
            domains ->
                sizes(after, domains)
                    .thenCombine(
                        ends(domains), (sizes, ends) -> page(domains, sizes, ends, listed, end)));
  }

  private CompletionStage<Sizes> sizes(Optional<DomainName> after, List<CatalogEntry> domains) {
    List<DomainName> shown =
        domains.stream()
            .filter(this::isShown)
            .filter(this::isReadable)
            .map(CatalogEntry::domain)
            .toList();
    return withSizes && search.filter(DomainSearch::isDecided).isEmpty() && !shown.isEmpty()
        ? client
            .sizes(after, domains.get(domains.size() - 1).domain(), timeout)
            .thenCombine(footprints.measure(shown, timeout), Sizes::new)
        : CompletableFuture.completedFuture(new Sizes(Map.of(), Map.of()));
  }

  private CompletionStage<Map<DomainName, DomainEnd>> ends(List<CatalogEntry> domains) {
    return withEnds
        ? client.ends(
            domains.stream().filter(this::isShown).filter(this::isReadable).toList(), timeout)
        : CompletableFuture.completedFuture(Map.of());
  }

  private Page page(
      List<CatalogEntry> domains,
      Sizes sizes,
      Map<DomainName, DomainEnd> ends,
      long listed,
      Map<String, Object> trailer) {
    if (domains.isEmpty()) {
      Map<String, Object> end = Replies.object("end", true, "domains", listed);
      end.putAll(trailer);
      List<DomainLine> found = search.map(DomainSearch::first).orElse(List.of());
      if (search.isPresent()) {
        end.put("domains", found.size());
        end.put("matches", listed);
      }
      return Page.last(StreamedReply.pieces(encode(found).concat(Replies.line(end))));
    }
    List<DomainLine> shown =
        domains.stream()
            .filter(this::isShown)
            .map(
                domain ->
                    lineOf(
                        domain,
                        Optional.ofNullable(sizes.logical().get(domain.domain()))
                            .filter(any -> isReadable(domain)),
                        Optional.ofNullable(sizes.stored().get(domain.domain())),
                        Optional.ofNullable(ends.get(domain.domain()))))
            .toList();
    search.ifPresent(it -> it.add(shown));
    Optional<DomainName> last = Optional.of(domains.get(domains.size() - 1).domain());
    return new Page(
        StreamedReply.pieces(encode(search.isPresent() ? List.of() : shown)),
        Optional.of(() -> page(last, listed + shown.size(), trailer)));
  }

  private static ByteString encode(List<DomainLine> lines) {
    ByteStringBuilder bytes = new ByteStringBuilder();
    lines.forEach(line -> bytes.append(Replies.line(line)));
    return bytes.result();
  }

  private boolean isShown(CatalogEntry domain) {
    return Route.systemTablePath(domain.domain()).isEmpty()
        && (isReadable(domain)
            || (withUsable && isBucket(domain) && caller.maySee(domain.visibleName())))
        && search.map(it -> it.matches(domain)).orElse(true);
  }

  private boolean isReadable(CatalogEntry domain) {
    return caller.mayRead(domain.visibleName());
  }

  private static boolean isBucket(CatalogEntry domain) {
    return !domain.table() && domain.bucket();
  }

  private DomainLine lineOf(
      CatalogEntry domain,
      Optional<DomainSize> size,
      Optional<DomainFootprint> footprint,
      Optional<DomainEnd> end) {
    RetentionPolicy current = catalog.policy(domain.domain());
    Optional<RetentionPolicy> settings = Optional.of(current).filter(any -> isReadable(domain));
    Optional<RetentionPolicy> expiring = settings.filter(it -> confirmed && it.first() > 0);
    return new DomainLine(
        domain.visibleName().toString(),
        PercentEncoding.encode(domain.visibleName().bytes()),
        ChunkId.of(0, domain.domain()).toString(),
        Long.toHexString(domain.creation()),
        new ReplicaTotal(domain.replicationFactor()),
        domain.keycache(),
        domain.noindex(),
        domain.chunks(),
        domain.table(),
        isBucket(domain),
        current.isStandby(),
        size.map(DomainSize::entries),
        size.map(DomainSize::bytes),
        footprint.filter(any -> size.isPresent()).map(DomainFootprint::storedBytes),
        settings.flatMap(it -> it.bucket().quota().stream().boxed().findAny()),
        settings.flatMap(it -> it.bucket().defaultTtl()).map(Duration::toSeconds),
        size.flatMap(any -> requestCounts.apply(domain.domain())),
        end.map(it -> it.next().toString()),
        end.map(it -> RetentionRequests.fieldsOf(it.retention())),
        expiring.map(RetentionPolicy::first),
        expiring.map(policy -> policy.live(0, policy.first()).boxed().toList()));
  }
}
