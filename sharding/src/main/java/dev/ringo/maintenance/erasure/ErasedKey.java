package dev.ringo.maintenance.erasure;

import com.fasterxml.jackson.annotation.JsonProperty;

/**
 * A committed erasure of a key or of one version. The erasure table stores it under its id; the key
 * itself is not stored.
 *
 * @param domain name of the domain, one character per byte
 * @param upTo latest epoch second in the ids of the entries to erase
 * @param time when the erasure was committed, in epoch seconds
 */
public record ErasedKey(
    @JsonProperty("domain") String domain,
    @JsonProperty("upTo") long upTo,
    @JsonProperty("time") long time) {

  /** Returns an erasure that covers the entries of both. */
  public ErasedKey merge(ErasedKey earlier) {
    return new ErasedKey(domain, Math.max(upTo, earlier.upTo()), Math.max(time, earlier.time()));
  }
}
