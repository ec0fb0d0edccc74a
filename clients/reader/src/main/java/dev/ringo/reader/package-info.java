/**
 * Reads the entries of a domain from the files of nodes or from a backup, without a cluster and
 * without Akka. {@link dev.ringo.reader.DomainReader} is the entry point.
 */
package dev.ringo.reader;
