/** The commands for tables: requests to a gateway. */
package dev.ringo.node.cli.table;
