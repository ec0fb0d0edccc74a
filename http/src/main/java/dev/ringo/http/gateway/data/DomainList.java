package dev.ringo.http.gateway.data;

import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.MediaTypes;
import akka.util.ByteString;
import akka.util.ByteStringBuilder;
import dev.ringo.catalog.CatalogEntry;
import dev.ringo.client.RingoClient;
import dev.ringo.http.exchange.Caller;
import dev.ringo.http.exchange.PercentEncoding;
import dev.ringo.http.exchange.Replies;
import dev.ringo.http.exchange.Route;
import dev.ringo.http.exchange.StreamedReply;
import dev.ringo.monitoring.DomainSize;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The list of the domains that a caller may read, optionally with their sizes. The last line has
 * the number of domains.
 */
record DomainList(RingoClient client, Caller caller, boolean withSizes, Duration timeout) {

  private static final int PAGE = 500;

  HttpResponse reply() {
    return StreamedReply.chunked(
        MediaTypes.TEXT_PLAIN.toContentTypeWithMissingCharset(),
        Page.from(() -> page(Optional.empty(), 0)));
  }

  private CompletionStage<Page> page(Optional<DomainName> after, long listed) {
    return client
        .domains(after, PAGE, timeout)
        .thenCompose(
            domains -> sizes(after, domains).thenApply(sizes -> page(domains, sizes, listed)));
  }

  private CompletionStage<Map<DomainName, DomainSize>> sizes(
      Optional<DomainName> after, List<CatalogEntry> domains) {
    return withSizes && !domains.isEmpty()
        ? client.sizes(after, domains.get(domains.size() - 1).domain(), timeout)
        : CompletableFuture.completedFuture(Map.of());
  }

  private Page page(List<CatalogEntry> domains, Map<DomainName, DomainSize> sizes, long listed) {
    if (domains.isEmpty()) {
      ByteString end = Replies.line(Replies.object("end", true, "domains", listed));
      return Page.last(StreamedReply.pieces(end));
    }
    ByteStringBuilder lines = new ByteStringBuilder();
    List<CatalogEntry> shown = domains.stream().filter(this::isShown).toList();
    for (CatalogEntry domain : shown) {
      Map<String, Object> line = fieldsOf(domain);
      Optional.ofNullable(sizes.get(domain.domain())).ifPresent(size -> put(line, size));
      lines.append(Replies.line(line));
    }
    Optional<DomainName> last = Optional.of(domains.get(domains.size() - 1).domain());
    return new Page(
        StreamedReply.pieces(lines.result()), Optional.of(() -> page(last, listed + shown.size())));
  }

  private boolean isShown(CatalogEntry domain) {
    return Route.systemTablePath(domain.domain()).isEmpty() && caller.mayRead(domain.domain());
  }

  private static void put(Map<String, Object> line, DomainSize size) {
    line.put("entries", size.entries());
    line.put("size", size.bytes());
  }

  private static Map<String, Object> fieldsOf(CatalogEntry domain) {
    Map<String, Object> line =
        Replies.object(
            "domain", domain.domain().toString(),
            "path", PercentEncoding.encode(domain.domain().baseName().bytes()),
            "id", ChunkId.of(0, domain.domain()).toString(),
            "creation", Long.toHexString(domain.creation()));
    line.putAll(TableReplies.replicas(domain.replicationFactor()));
    line.put("keycache", domain.keycache());
    line.put("noindex", domain.noindex());
    line.put("chunks", domain.chunks());
    if (domain.table()) {
      line.put("table", true);
    }
    return line;
  }
}
