/** The life of a node, from its start to its end. */
package dev.ringo.node.server;
