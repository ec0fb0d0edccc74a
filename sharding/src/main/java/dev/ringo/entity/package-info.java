/** The sharded entity that owns a chunk, its replica children, and shard allocation. */
package dev.ringo.entity;
