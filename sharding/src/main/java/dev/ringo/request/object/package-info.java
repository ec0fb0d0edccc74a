/** Reads and writes a bucket's entries as object versions. */
package dev.ringo.request.object;
