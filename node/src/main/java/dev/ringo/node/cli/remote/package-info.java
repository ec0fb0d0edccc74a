/** The commands that send requests to a gateway. They load few classes, to start quickly. */
package dev.ringo.node.cli.remote;
