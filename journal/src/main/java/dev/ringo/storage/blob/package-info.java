/** Blobs: values that are too large for the log and have a file of their own. */
package dev.ringo.storage.blob;
