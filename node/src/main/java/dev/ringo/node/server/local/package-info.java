/** Several nodes on one machine, each in a process of its own, which start and stop together. */
package dev.ringo.node.server.local;
