/**
 * The HTTP client for Java programs outside the cluster. {@link dev.ringo.httpclient.Ringo} is the
 * entry point.
 */
package dev.ringo.httpclient;
