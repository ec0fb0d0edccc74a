/** Buckets and objects: the operations of the S3 API, on top of domains. */
package dev.ringo.bucket;
