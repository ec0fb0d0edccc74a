/** The HTTP gateway: domains, tables and the state of the cluster over HTTP/1.1. */
package dev.ringo.http.gateway;
