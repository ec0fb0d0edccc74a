/** The records of the metadata log, and the state that results from them. Pure. */
package dev.ringo.metadata.image;
