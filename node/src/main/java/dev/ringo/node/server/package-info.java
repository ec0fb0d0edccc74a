/** The life cycle of a node. */
package dev.ringo.node.server;
