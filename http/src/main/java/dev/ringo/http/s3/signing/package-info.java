/** AWS Signature Version 4, and the verification of request bodies. */
package dev.ringo.http.s3.signing;
