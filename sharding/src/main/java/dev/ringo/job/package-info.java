/**
 * Background jobs: the one life cycle, backoff and pacing of all maintenance on a node. See {@code
 * docs/design/faults.md#background-jobs}.
 */
package dev.ringo.job;
