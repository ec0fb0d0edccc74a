/** The format of a backup's files, which {@code docs/decisions/0019-backup.md} specifies. */
package dev.ringo.format.backup;
