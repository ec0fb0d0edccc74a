/** Gets and key listings. */
package dev.ringo.request.read;
