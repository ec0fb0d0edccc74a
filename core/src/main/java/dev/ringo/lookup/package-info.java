/**
 * The rules for finding a key in a domain's sealed chunks through the nodes' indexes: which nodes
 * to ask, when their replies account for every chunk, and how the replies are merged.
 */
package dev.ringo.lookup;
