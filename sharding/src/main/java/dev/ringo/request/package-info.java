/** What all requests share: admission, batching, retries and leases. */
package dev.ringo.request;
