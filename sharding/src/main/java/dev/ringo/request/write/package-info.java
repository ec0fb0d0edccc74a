/** Puts, conditional puts and restores. */
package dev.ringo.request.write;
