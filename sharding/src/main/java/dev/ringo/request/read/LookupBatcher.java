package dev.ringo.request.read;

import dev.ringo.lookup.Coverage;
import dev.ringo.lookup.CoverageCache;
import dev.ringo.model.Failure;
import dev.ringo.replica.read.LookupReply;
import dev.ringo.replica.read.LookupRequest;
import dev.ringo.request.Batcher;
import dev.ringo.request.Messenger;
import dev.ringo.request.PendingRequest;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.rpc.Reply;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Batches a client's lookups in one node's index of one domain. A lookup without a reply before its
 * deadline completes with {@link #NO_ANSWER}.
 */
final class LookupBatcher extends Batcher<LookupBatcher.Answer, LookupBatcher.Lookup> {

  /** Identifies a batcher. Large replies have their own, so that they do not delay small ones. */
  record Key(NodeId node, DomainName domain, boolean isLarge) {}

  /** A node's result, and the chunks for which it is complete. */
  record Answer(Coverage coverage, LookupReply.Result result) {}

  static final Answer NO_ANSWER = new Answer(Coverage.UNKNOWN, new LookupReply.Refused());

  private static final Duration REPLY_TIMEOUT = Duration.ofMillis(500);

  /** A query, which counts with the size of its result, so that the reply fits into a frame. */
  static final class Lookup extends PendingRequest<Answer> {
    private final LookupRequest.Query query;
    private final CoverageCache coverages;

    Lookup(LookupRequest.Query query, CoverageCache coverages, long deadlineNanos) {
      super(deadlineNanos, query.messageBytes());
      this.query = query;
      this.coverages = coverages;
    }
  }

  private final Key key;

  /** The coverage that the batch in flight names, and that its reply may therefore omit. */
  private Coverage known = Coverage.UNKNOWN;

  LookupBatcher(Key key, Messenger messenger) {
    super(messenger);
    this.key = key;
  }

  @Override
  protected Duration idleTimeout() {
    return Duration.ZERO;
  }

  @Override
  protected Duration replyTimeout(Duration defaultTimeout) {
    return REPLY_TIMEOUT;
  }

  @Override
  protected void begin(Lookup first) {
    known = first.coverages.of(key.node());
  }

  @Override
  protected void send(long request, List<Lookup> lookups) {
    List<LookupRequest.Query> queries = lookups.stream().map(lookup -> lookup.query).toList();
    messenger()
        .toReplicas(
            key.node(),
            new LookupRequest(
                key.domain(), known.version(), queries, request, messenger().replyTo()));
  }

  @Override
  protected void onReply(Reply response) {
    LookupReply reply = (LookupReply) response;
    Optional<Coverage> coverage = reply.coverage().applyTo(known);
    List<Lookup> lookups = takeBatch();
    for (int i = 0; i < lookups.size(); i++) {
      LookupReply.Result result = reply.results().get(i);
      complete(lookups.get(i), coverage.map(named -> new Answer(named, result)).orElse(NO_ANSWER));
    }
  }

  @Override
  protected Answer failed(Lookup lookup, Failure failure) {
    return NO_ANSWER;
  }
}
