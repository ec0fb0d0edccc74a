/**
 * Both ends of {@code ringo mirror}: what a source offers, and how a standby takes it. See {@code
 * docs/design/backup.md#the-mirror}.
 */
package dev.ringo.standby;
