/** Health and load statistics, per node and for the cluster. */
package dev.ringo.monitoring;
