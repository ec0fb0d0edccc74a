/** The public entry point that runs a storage node inside an application's actor system. */
package dev.ringo.embedded;
