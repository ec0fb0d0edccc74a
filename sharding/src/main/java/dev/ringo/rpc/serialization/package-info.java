/** The Akka serializer for data messages. */
package dev.ringo.rpc.serialization;
