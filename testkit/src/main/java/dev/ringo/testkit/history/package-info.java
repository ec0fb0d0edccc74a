/**
 * Histories of requests and responses, and checks whether a store that meets its guarantees can
 * have given these responses. The code is pure, and can check other stores as well.
 */
package dev.ringo.testkit.history;
