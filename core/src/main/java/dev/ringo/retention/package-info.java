/** Retention policies, locks and legal holds, and which removals they allow. */
package dev.ringo.retention;
