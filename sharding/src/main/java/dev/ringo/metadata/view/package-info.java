/** A member's view of the nodes, from Akka Cluster and the metadata log. */
package dev.ringo.metadata.view;
