/** The command line as a client of S3: its SDK, and the import of a bucket. */
package dev.ringo.node.s3;
