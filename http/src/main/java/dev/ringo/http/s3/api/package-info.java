/** The operations of the S3 API, which translate between its messages and the object store. */
package dev.ringo.http.s3.api;
