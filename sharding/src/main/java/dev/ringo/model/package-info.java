/** The options and results of requests. Part of the public API. */
package dev.ringo.model;
