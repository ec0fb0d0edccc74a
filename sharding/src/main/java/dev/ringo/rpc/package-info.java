/** The transport for data messages between nodes, and the marker types of all messages. */
package dev.ringo.rpc;
