/** Support for Akka extensions and their system actors. */
package dev.ringo.extension;
