package dev.ringo.maintenance.erasure;

import com.fasterxml.jackson.annotation.JsonProperty;

/**
 * The decision to erase all values of a key. The table of erasures has it under the hash of the
 * key, and the key itself is not stored.
 *
 * @param domain name of the domain, with one character for each byte
 * @param upTo the newest second since 1970 in the ids of the entries to be erased
 * @param time time of the decision, in seconds since 1970
 */
public record ErasedKey(
    @JsonProperty("domain") String domain,
    @JsonProperty("upTo") long upTo,
    @JsonProperty("time") long time) {

  /** Returns a decision that covers the entries of both. */
  public ErasedKey with(ErasedKey earlier) {
    return new ErasedKey(domain, Math.max(upTo, earlier.upTo()), Math.max(time, earlier.time()));
  }
}
