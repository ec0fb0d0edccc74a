/** A binding of Ringo's tables for YCSB, the Yahoo! Cloud Serving Benchmark. */
package dev.ringo.testkit.ycsb;
