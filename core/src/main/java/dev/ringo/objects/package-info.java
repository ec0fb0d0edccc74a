/** The rules that turn the entries of a key into the versions of an S3 object. */
package dev.ringo.objects;
