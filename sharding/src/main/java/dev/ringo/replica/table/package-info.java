/** The replica of a table's partition. */
package dev.ringo.replica.table;
