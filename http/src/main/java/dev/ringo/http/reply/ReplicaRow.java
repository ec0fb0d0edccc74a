package dev.ringo.http.reply;

/** A replica in the replies of {@code /mon/domains} with {@code detail}. */
public record ReplicaRow(
    String id,
    String domain,
    String path,
    long chunk,
    String node,
    boolean open,
    int replicas,
    int targetReplicas,
    boolean inSync,
    boolean assigned,
    boolean owner,
    boolean preferredOwner,
    long epoch,
    long numEntries,
    long size,
    long last,
    long committed,
    long behind,
    long blockedAt) {}
