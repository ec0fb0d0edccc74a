/** Akka Management's cluster endpoints, served on the gateway's port. */
package dev.ringo.http.management;
