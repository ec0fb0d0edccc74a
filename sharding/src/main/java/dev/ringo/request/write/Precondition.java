package dev.ringo.request.write;

import java.util.concurrent.CompletionStage;

/** A condition on the entries of the key that is being put. It is checked before each attempt. */
public interface Precondition {
  CompletionStage<Boolean> isMet();
}
