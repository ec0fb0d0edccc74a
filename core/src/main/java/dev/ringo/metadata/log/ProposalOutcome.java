package dev.ringo.metadata.log;

/** What became of a proposed record. */
public enum ProposalOutcome {
  /** It is committed, and the proposer's image has it. */
  APPLIED,
  /** The image at its offset forbade it. The proposer has that image or a later one. */
  REJECTED,
  /**
   * It was not committed and never will be: there was no leader in time, or too many requests wait.
   */
  UNAVAILABLE,
  /** It may have been committed, or may be later, but at most once. */
  UNKNOWN
}
