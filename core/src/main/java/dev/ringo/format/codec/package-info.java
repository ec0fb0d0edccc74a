/** The binary encoding of messages, journal events and snapshots. */
package dev.ringo.format.codec;
