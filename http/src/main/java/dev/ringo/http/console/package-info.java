/** The static files of the web console. */
package dev.ringo.http.console;
