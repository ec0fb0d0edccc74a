/** Changes to domains, erasures, and the status of the cluster. */
package dev.ringo.request.admin;
