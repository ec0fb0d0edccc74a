/** Requests, verified bodies and errors of the S3 API, which all of its operations share. */
package dev.ringo.http.s3.exchange;
