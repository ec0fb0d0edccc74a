/** The certificates of a node, and the TLS engines of its ports. */
package dev.ringo.rpc.tls;
