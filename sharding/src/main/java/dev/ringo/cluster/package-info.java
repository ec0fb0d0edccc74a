/** The members of the Akka cluster, their roles, and failure detection. */
package dev.ringo.cluster;
