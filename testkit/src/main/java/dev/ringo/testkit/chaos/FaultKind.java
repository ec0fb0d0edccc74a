package dev.ringo.testkit.chaos;

enum FaultKind {
  RESTART("kill -9 and a restart with the same id"),
  REPLACE("kill -9 and a new node in its place"),
  STOP("SIGSTOP for some seconds"),
  LEAVE("SIGTERM and a new node in its place"),
  JOIN("an additional node"),
  PARTITION("isolated for a few seconds"),
  INDEX("kill -9 and a restart with a damaged, missing or stale key index"),
  POWER_CUT("kill -9 of all nodes, of which a majority or all restart");

  private final String description;

  FaultKind(String description) {
    this.description = description;
  }

  /** Whether the fault may remove a node permanently, along with its disk. */
  boolean losesDisk() {
    return this == REPLACE || this == LEAVE || this == JOIN;
  }

  boolean needsDisks() {
    return this == INDEX || this == POWER_CUT;
  }

  String description() {
    return description;
  }
}
