/** The list of domains and tables with their retention policies, in the metadata log. */
package dev.ringo.catalog;
