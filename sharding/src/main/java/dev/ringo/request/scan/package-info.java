/** Scans of a domain's entries. */
package dev.ringo.request.scan;
