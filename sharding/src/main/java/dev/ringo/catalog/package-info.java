/** The list of domains and tables with their retention policies, on Akka Distributed Data. */
package dev.ringo.catalog;
