/** What the maintenance jobs in the subpackages share. */
package dev.ringo.maintenance;
