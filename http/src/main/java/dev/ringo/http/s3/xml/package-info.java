/** Reads and writes the XML bodies of the S3 API. */
package dev.ringo.http.s3.xml;
