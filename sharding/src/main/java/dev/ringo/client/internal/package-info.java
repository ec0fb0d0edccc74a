/**
 * The implementation of the Java API: routing, batching and retries. Not for applications; it may
 * change in any release.
 */
package dev.ringo.client.internal;
