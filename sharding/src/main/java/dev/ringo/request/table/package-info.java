/** Requests to tables. */
package dev.ringo.request.table;
