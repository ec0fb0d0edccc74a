/** The in-memory journal and snapshot store, for nodes without a disk. */
package dev.ringo.replica.memory;
