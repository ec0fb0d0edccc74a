/** The JSON replies that the gateway writes and the command line reads, as records. */
package dev.ringo.http.reply;
