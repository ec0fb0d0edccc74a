package dev.ringo.node.cli;

/** Thrown when the reader of standard output has ended, like {@code head}. */
public final class OutputEnded extends RuntimeException {

  private static final long serialVersionUID = 1L;

  public OutputEnded() {
    super("standard output was closed");
  }
}
