/**
 * The public Java API for members of the cluster: domains, tables and codecs. Start at {@link
 * dev.ringo.client.RingoClient}.
 */
package dev.ringo.client;
