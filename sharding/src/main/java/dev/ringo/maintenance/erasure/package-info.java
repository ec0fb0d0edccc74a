/** The erasure of a key's values from every replica. */
package dev.ringo.maintenance.erasure;
