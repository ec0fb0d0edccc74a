/** Scrubbing, and the repair of corrupt data from other replicas. */
package dev.ringo.maintenance.repair;
