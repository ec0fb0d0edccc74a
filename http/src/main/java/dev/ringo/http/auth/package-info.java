/** Tokens, and the check of their rights on each request. */
package dev.ringo.http.auth;
