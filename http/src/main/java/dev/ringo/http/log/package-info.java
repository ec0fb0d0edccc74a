/** The access log of the HTTP and S3 ports, and rotated log files. */
package dev.ringo.http.log;
