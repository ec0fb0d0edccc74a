/** Shared request infrastructure: request targets, bodies, replies and memory limits. */
package dev.ringo.http.exchange;
