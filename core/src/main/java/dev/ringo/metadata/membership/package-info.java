/** How the metadata log decides who is in the Akka cluster. */
package dev.ringo.metadata.membership;
