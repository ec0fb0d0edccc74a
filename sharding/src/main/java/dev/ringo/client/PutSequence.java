package dev.ringo.client;

/**
 * Puts to one domain of which none is stored after an earlier one has failed, even if the caller
 * has not heard of that failure yet. Only for values that are sent in a message ({@link
 * ValueLimits#inline}). A put that is refused at once, with a completed stage, does not count.
 */
public final class PutSequence {

  public static final Failure BROKEN =
      new Failure(Failure.Reason.UNAVAILABLE, "an earlier put of the same sequence has failed");

  /** Used only by the actor that sends requests. */
  public boolean isBroken;
}
