/** The certificates that nodes create for themselves. */
package dev.ringo.node.server.tls;
