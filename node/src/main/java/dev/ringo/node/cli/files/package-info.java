/** The commands that read the directory of a node, which may be running. */
package dev.ringo.node.cli.files;
