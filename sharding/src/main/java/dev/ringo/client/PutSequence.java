package dev.ringo.client;

/**
 * A sequence of puts to one domain in which no put is stored after an earlier one has failed, even
 * if the caller has not seen that failure yet. Applies only to inline values ({@link
 * ValueLimits#inline}). A put that is rejected immediately, with an already completed stage, does
 * not break the sequence.
 */
public final class PutSequence {

  public static final Failure BROKEN =
      new Failure(Failure.Reason.UNAVAILABLE, "an earlier put of the same sequence has failed");

  /** Used only by the actor that sends requests. */
  public boolean isBroken;
}
