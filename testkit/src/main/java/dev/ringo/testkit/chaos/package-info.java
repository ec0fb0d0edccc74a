/**
 * {@code ./ringo chaos}: runs a cluster of processes under load and random faults, and checks that
 * no guarantee is violated.
 */
package dev.ringo.testkit.chaos;
