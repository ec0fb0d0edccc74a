package dev.ringo.node.bulk;

/** A position in a domain: a cursor of the gateway, and the number of entries read after it. */
public record DomainPosition(String cursor, long after) {

  public static final DomainPosition FIRST = new DomainPosition("0:1", 0);

  public static DomainPosition at(String cursor) {
    return new DomainPosition(cursor, 0);
  }

  /** Returns the number of the position's chunk in the domain. */
  public long chunk() {
    return Long.parseLong(cursor.substring(0, cursor.indexOf(':')));
  }
}
