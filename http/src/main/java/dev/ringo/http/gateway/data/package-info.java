/** Requests for domains and tables, and the streams that answer them. */
package dev.ringo.http.gateway.data;
