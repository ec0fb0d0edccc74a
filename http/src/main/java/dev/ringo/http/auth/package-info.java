/** Tokens and request authorization. */
package dev.ringo.http.auth;
