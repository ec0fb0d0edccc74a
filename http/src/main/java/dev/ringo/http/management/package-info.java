/** Cluster management, health, status and metrics endpoints. */
package dev.ringo.http.management;
