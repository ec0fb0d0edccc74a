/** Runs the metadata log in an actor system, and applies its membership decisions. */
package dev.ringo.metadata.host;
