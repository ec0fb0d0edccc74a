/** Saves the losing values of a table that both sides of a split cluster created. */
package dev.ringo.maintenance.salvage;
