/** Implements the public API with the requests of {@code dev.ringo.request}. */
package dev.ringo.client.internal;
