/** Where a member keeps the metadata log: in a file or in memory. */
package dev.ringo.metadata.storage;
