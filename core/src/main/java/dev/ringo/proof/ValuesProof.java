package dev.ringo.proof;

import java.util.List;

/** The proof that a domain had some values of a key, all of them in one chunk. */
public record ValuesProof(SignedState signed, List<ProvenEntry> values) {}
