/** Identifiers, and the consistent-hash ring that places chunks on nodes. Pure. */
package dev.ringo.ring;
