package dev.ringo.model;

/**
 * An item of {@link dev.ringo.client.Domain#list}.
 *
 * @param name a whole key, or the common prefix of a folder's keys, which ends with the delimiter
 */
public record KeyOrFolder<K>(K name, boolean isFolder) {}
