package dev.ringo.metadata.image;

/**
 * Where a store runs.
 *
 * @param address its cluster address, as {@code HOST:PORT}
 * @param zone empty if the node has none
 * @param isInMemory whether the store ends with its process
 */
public record StoreLocation(String address, String host, String zone, boolean isInMemory) {}
