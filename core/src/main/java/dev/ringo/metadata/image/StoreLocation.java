package dev.ringo.metadata.image;

/**
 * Where a store runs.
 *
 * @param address its cluster address, as {@code HOST:PORT}
 * @param uid the Akka uid of its process
 * @param zone empty if the node has none
 * @param isInMemory whether the store ends with its process
 * @param maxFormatVersion the highest {@link FormatVersion} that its process supports
 */
public record StoreLocation(
    String address, long uid, String host, String zone, boolean isInMemory, int maxFormatVersion) {}
