package dev.ringo.node.remote.puts;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.ringo.format.Metadata;
import dev.ringo.format.file.MetadataCodec;
import dev.ringo.http.exchange.Call;
import dev.ringo.httpclient.GatewayRequest;
import dev.ringo.node.failure.CommandFailure;
import dev.ringo.node.remote.Cluster;
import dev.ringo.node.remote.Name;
import dev.ringo.node.remote.Paths;
import dev.ringo.node.remote.Reply;
import dev.ringo.node.remote.Request;
import dev.ringo.node.remote.Resumable;
import dev.ringo.node.remote.RetryPolicy;
import dev.ringo.text.Printable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Puts of items into a domain, with idempotency keys. */
public final class DomainPuts implements Puts {

  /** Exceeds the ten minutes after which an owner forgets idempotency keys. */
  private static final Duration BUSY_RETRY_LIMIT = Duration.ofMinutes(11);

  /** How long an import relies on an idempotency key: ten minutes, less a margin. */
  private static final Duration DEDUPLICATION_WINDOW = Duration.ofMinutes(9);

  private final Cluster gateway;
  private final String domain;
  private final String path;
  private final String importId;
  private final Stored stored;

  /** Why the last attempt failed; empty if it did not. */
  private Optional<CommandFailure> lastFailure = Optional.empty();

  /** The time of the first attempt that may have stored a pending item. */
  private Optional<Instant> uncertainSince = Optional.empty();

  private boolean expectsRepetitions;

  /** False once a gateway has refused an ordered batch, as one of 0.3.0 does. */
  private boolean gatewayKeepsOrder = true;

  /** Whether no attempt can have stored a pending item. */
  private boolean areKeysUnused;

  public DomainPuts(Cluster gateway, String domain, String importId, Stored stored) {
    this.gateway = gateway.with(new RetryPolicy(gateway.retries().limit(), BUSY_RETRY_LIMIT));
    this.path = Paths.DOMAINS + "/" + Name.typed("domain name", domain);
    this.domain = domain;
    this.importId = importId;
    this.stored = stored;
  }

  /** Whether the idempotency keys of a request may have expired. */
  public static boolean isExpired(Instant sent) {
    return Duration.between(sent, Instant.now()).abs().compareTo(DEDUPLICATION_WINDOW) > 0;
  }

  @Override
  public void expectRepetitions() {
    expectsRepetitions = true;
  }

  @Override
  public void batch(List<Item> items) throws IOException {
    List<Item> pending = new ArrayList<>(items);
    repeat(
        onProgress -> {
          while (!pending.isEmpty()) {
            send(pending, onProgress);
          }
        });
  }

  /** Puts one item in a request of its own, as a batch takes no value above 1 MiB. */
  @Override
  public void single(Item item) throws IOException {
    repeat(
        onProgress -> {
          Request request =
              gateway
                  .post(path + "/" + Name.of(item.key()))
                  .with("Content-Type", "application/octet-stream")
                  .with(GatewayRequest.UNUSED_KEY, String.valueOf(areKeysUnused))
                  .with("Idempotency-Key", item.digest(domain, importId));
          try {
            Reply.ok(item.send(request.with(item.metadata()).onUpload(stored::uploaded)).text());
          } catch (CommandFailure e) {
            throw BatchRequest.about(item, e);
          }
        });
    stored.items(List.of(item));
  }

  /** Repeats a put until it succeeds, unless another attempt could store an item twice. */
  private void repeat(Resumable put) throws IOException {
    uncertainSince = Optional.empty();
    areKeysUnused = !expectsRepetitions;
    Resumable.run(
        gateway,
        "a put into " + Printable.line(domain),
        onProgress -> {
          if (uncertainSince.filter(DomainPuts::isExpired).isEmpty()) {
            attempt(put, onProgress);
          }
        });
    if (lastFailure.isPresent()) {
      throw lastFailure.get().withHint("; run the same command again to check what was stored");
    }
  }

  private void attempt(Resumable put, Runnable onProgress) throws IOException {
    Instant sent = Instant.now();
    try {
      put.attempt(onProgress);
      lastFailure = Optional.empty();
    } catch (CommandFailure e) {
      lastFailure = Optional.of(e);
      areKeysUnused &= e.isBusy();
      if (uncertainSince.isEmpty() && !e.isBusy()) {
        uncertainSince = Optional.of(sent);
      }
      throw e;
    }
  }

  /** Sends as many items as the gateway can keep in order, and removes the stored ones. */
  private void send(List<Item> pending, Runnable onProgress) throws IOException {
    Set<ByteBuffer> keys = new HashSet<>();
    List<Item> distinct = pending.stream().takeWhile(it -> keys.add(it.keyBuffer())).toList();
    boolean isOrdered = gatewayKeepsOrder && distinct.size() < pending.size();
    Request request =
        gateway
            .post(path + "?batch")
            .with("Content-Type", isOrdered ? Call.ORDERED_LINES : BatchRequest.LINES)
            .with(GatewayRequest.UNUSED_KEY, String.valueOf(areKeysUnused));
    BatchRequest.Outcome outcome;
    try {
      outcome = BatchRequest.send(request, isOrdered ? pending : distinct, this::writeFields);
    } catch (CommandFailure e) {
      if (!isOrdered || !e.code().equals("unsupported-type")) {
        throw e;
      }
      gatewayKeepsOrder = false;
      return;
    }
    if (!outcome.stored().isEmpty()) {
      pending.removeAll(new HashSet<>(outcome.stored()));
      stored.items(outcome.stored());
      onProgress.run();
    }
    List<CommandFailure> failures = outcome.failures();
    if (!failures.isEmpty()) {
      areKeysUnused &= failures.stream().allMatch(it -> it.isBusy() || it.code().equals("skipped"));
      // In an ordered batch, the first failure causes the others.
      throw failures.get(isOrdered ? 0 : failures.size() - 1);
    }
  }

  private void writeFields(Item item, JsonGenerator line) throws IOException {
    line.writeStringField("idempotency_key", item.digest(domain, importId));
    if (!item.metadata().equals(Metadata.NONE)) {
      line.writeFieldName("metadata");
      line.writeRawValue(MetadataCodec.toJsonOfPut(item.metadata()));
    }
  }
}
