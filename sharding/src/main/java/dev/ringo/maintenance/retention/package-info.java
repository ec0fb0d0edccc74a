/** The expiry of chunks under a retention policy. */
package dev.ringo.maintenance.retention;
