package dev.ringo.client;

import dev.ringo.retention.DomainRules;
import java.time.Instant;
import java.util.Optional;

/** The rules of a domain, with the requested changes if there were any. */
public sealed interface RulesResult {

  /**
   * The rules.
   *
   * @param now the time that the clocks of most nodes have reached; empty if that is not known
   */
  record Found(DomainRules rules, Optional<Instant> now) implements RulesResult {}

  /** After {@link Failure.Reason#TIMEOUT} the rules may be changed, now or later, or not. */
  record NotFound(Failure failure) implements RulesResult, FailedResult {}
}
