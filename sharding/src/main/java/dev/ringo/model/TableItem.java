package dev.ringo.model;

/** A key of a table with its version and value. Bytes must not be modified. */
public record TableItem<K, V>(K key, long version, V value) {}
