/** The domains, tables, policies and chunk states in the metadata log. */
package dev.ringo.metadata;
