/**
 * The replication protocol as pure state machines, which both the actors and the simulation drive.
 */
package dev.ringo.replication;
