package dev.ringo.http.reply;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_DEFAULT;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Optional;

/** A domain or table in the list at {@code /mon/data}. The optional fields are sent on request. */
public record DomainLine(
    String domain,
    String path,
    String id,
    String creation,
    ReplicaTotal replicas,
    boolean keycache,
    boolean noindex,
    long chunks,
    @JsonInclude(NON_DEFAULT) boolean table,
    @JsonInclude(NON_DEFAULT) boolean bucket,
    @JsonInclude(NON_DEFAULT) boolean standby,
    Optional<Long> entries,
    Optional<Long> size,
    Optional<Long> stored,
    Optional<Long> quota,
    Optional<Long> ttl,
    Optional<Long> requests,
    Optional<String> next,
    Optional<RetentionReply> retention,
    Optional<Long> expired,
    Optional<List<Long>> retained) {

  /** The header of the list that has the most bytes of a value in a restored or mirrored batch. */
  public static final String INLINE_MAX_HEADER = "Ringo-Inline-Max";
}
