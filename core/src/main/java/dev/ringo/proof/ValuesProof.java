package dev.ringo.proof;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/** The proof that a domain had some values of a key, all of them in one chunk. */
public record ValuesProof(
    @JsonProperty("signed") SignedState signed, @JsonProperty("values") List<ProvenEntry> values) {}
