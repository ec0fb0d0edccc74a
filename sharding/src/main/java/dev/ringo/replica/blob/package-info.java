/** Sends, receives and reads large values. */
package dev.ringo.replica.blob;
