/** The configuration of a node: its defaults, its file, and the check of all settings. */
package dev.ringo.node.server.settings;
