/** The commands that keep a standby cluster up to date, check it and promote it. */
package dev.ringo.node.mirror;
