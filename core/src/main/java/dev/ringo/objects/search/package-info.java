/**
 * Finds the versions of objects in the key indexes, so that a request reads only the entries that
 * it returns. {@link dev.ringo.objects.search.KeyHistory} asks, and {@link
 * dev.ringo.objects.search.IndexSearch} answers.
 */
package dev.ringo.objects.search;
