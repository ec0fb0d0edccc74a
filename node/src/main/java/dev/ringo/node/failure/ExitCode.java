package dev.ringo.node.failure;

/** The exit codes of the program. */
public final class ExitCode {

  /** The command has succeeded, or the node was stopped on request. */
  public static final int OK = 0;

  public static final int FAILED = 1;

  public static final int USAGE = 2;

  // 3 is the JVM's exit code when it runs out of memory.

  /** The cluster has removed this node. */
  public static final int DOWNED = 4;

  /** A domain, table, key, legal hold, backup or unfinished restore does not exist. */
  public static final int NOT_FOUND = 5;

  /** A write's condition does not hold, a token exists, or a salvage has skipped conflicts. */
  public static final int CONFLICT = 6;

  private ExitCode() {}
}
