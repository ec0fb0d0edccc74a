/**
 * Background jobs: the one life cycle, backoff and pacing of all maintenance on a node. See {@code
 * docs/decisions/0066-background-jobs.md}.
 */
package dev.ringo.job;
