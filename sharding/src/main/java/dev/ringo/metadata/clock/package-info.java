/** The cluster's time, and whether it can be trusted. */
package dev.ringo.metadata.clock;
