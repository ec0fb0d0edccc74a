/**
 * Both ends of {@code ringo mirror}: what a source offers, and how a standby takes it. See {@code
 * docs/decisions/0068-a-second-site.md}.
 */
package dev.ringo.standby;
