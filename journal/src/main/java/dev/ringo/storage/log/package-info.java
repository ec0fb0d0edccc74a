/** The log of one replica of a domain chunk or table partition, on disk or in memory. */
package dev.ringo.storage.log;
