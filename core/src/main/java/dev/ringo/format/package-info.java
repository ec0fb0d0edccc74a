/** The entry format: frames, entry ids, checksums and blob references. Pure: no I/O. */
package dev.ringo.format;
