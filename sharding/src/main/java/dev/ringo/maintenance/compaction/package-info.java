/** Reclaims the space of deleted and overwritten objects in buckets. */
package dev.ringo.maintenance.compaction;
