/** The indexes over a replica's log. They are derived data, and are rebuilt when lost. */
package dev.ringo.storage.index;
