package dev.ringo.http.gateway.data;

import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.MediaTypes;
import akka.util.ByteStringBuilder;
import dev.ringo.client.RingoClient;
import dev.ringo.http.exchange.Caller;
import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.http.exchange.Replies;
import dev.ringo.http.exchange.Route;
import dev.ringo.http.exchange.StreamedReply;
import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.CatalogEntry;
import dev.ringo.model.DomainEnd;
import dev.ringo.monitoring.DomainSize;
import dev.ringo.retention.RetentionPolicy;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The list of the domains that a caller may read, optionally with their sizes and ends. The last
 * line has the number of domains.
 *
 * @param only the one name to list; empty for all
 * @param confirmed the catalog, if the list is to be confirmed with the other nodes
 */
record DomainList(
    RingoClient client,
    Caller caller,
    Optional<DomainName> only,
    boolean withSizes,
    boolean withEnds,
    Optional<Catalog> confirmed,
    Duration timeout) {

  private static final int PAGE = 500;

  HttpResponse reply() {
    return StreamedReply.chunked(
        MediaTypes.TEXT_PLAIN.toContentTypeWithMissingCharset(),
        Page.from(
            () ->
                confirm()
                    .thenCompose(end -> page(only.flatMap(DomainName::previousInOrder), 0, end))));
  }

  /** Updates the catalog if that was requested, and returns further fields of the last line. */
  private CompletionStage<Map<String, Object>> confirm() {
    if (confirmed.isEmpty() || only.filter(name -> !caller.mayRead(name)).isPresent()) {
      return CompletableFuture.completedFuture(Map.of());
    }
    Catalog catalog = confirmed.get();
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

  private CompletionStage<Map<DomainName, DomainSize>> sizes(
      Optional<DomainName> after, List<CatalogEntry> domains) {
    return withSizes && !domains.isEmpty()
        ? client.sizes(after, domains.get(domains.size() - 1).domain(), timeout)
        : CompletableFuture.completedFuture(Map.of());
  }

  private CompletionStage<Map<DomainName, DomainEnd>> ends(List<CatalogEntry> domains) {
    return withEnds
        ? client.ends(domains.stream().filter(this::isShown).toList(), timeout)
        : CompletableFuture.completedFuture(Map.of());
  }

  private Page page(
      List<CatalogEntry> domains,
      Map<DomainName, DomainSize> sizes,
      Map<DomainName, DomainEnd> ends,
      long listed,
      Map<String, Object> trailer) {
    if (domains.isEmpty()) {
      Map<String, Object> end = Replies.object("end", true, "domains", listed);
      end.putAll(trailer);
      return Page.last(StreamedReply.pieces(Replies.line(end)));
    }
    ByteStringBuilder lines = new ByteStringBuilder();
    List<CatalogEntry> shown = domains.stream().filter(this::isShown).toList();
    for (CatalogEntry domain : shown) {
      Map<String, Object> line = fieldsOf(domain);
      Optional.ofNullable(sizes.get(domain.domain())).ifPresent(size -> put(line, size));
      Optional.ofNullable(ends.get(domain.domain())).ifPresent(end -> put(line, end));
      confirmed.ifPresent(catalog -> put(line, catalog.policy(domain.domain())));
      lines.append(Replies.line(line));
    }
    Optional<DomainName> last = Optional.of(domains.get(domains.size() - 1).domain());
    return new Page(
        StreamedReply.pieces(lines.result()),
        Optional.of(() -> page(last, listed + shown.size(), trailer)));
  }

  private boolean isShown(CatalogEntry domain) {
    return Route.systemTablePath(domain.domain()).isEmpty() && caller.mayRead(domain.visibleName());
  }

  private static void put(Map<String, Object> line, DomainSize size) {
    line.put("entries", size.entries());
    line.put("size", size.bytes());
  }

  private static void put(Map<String, Object> line, DomainEnd end) {
    line.put("next", end.next().toString());
    line.put("retention", RetentionRequests.fieldsOf(end.retention()));
  }

  private static void put(Map<String, Object> line, RetentionPolicy policy) {
    if (policy.first() > 0) {
      line.put("expired", policy.first());
      line.put("retained", policy.live(0, policy.first()).boxed().toList());
    }
  }

  private static Map<String, Object> fieldsOf(CatalogEntry domain) {
    Map<String, Object> line =
        Replies.object(
            "domain", domain.visibleName().toString(),
            "path", PercentEncoding.encode(domain.visibleName().bytes()),
            "id", ChunkId.of(0, domain.domain()).toString(),
            "creation", Long.toHexString(domain.creation()));
    line.putAll(TableReplies.replicas(domain.replicationFactor()));
    line.put("keycache", domain.keycache());
    line.put("noindex", domain.noindex());
    line.put("chunks", domain.chunks());
    if (domain.table()) {
      line.put("table", true);
    } else if (domain.bucket()) {
      line.put("bucket", true);
    }
    return line;
  }
}
