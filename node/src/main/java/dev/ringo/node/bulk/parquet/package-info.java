/** Export to Apache Parquet, which databases and data frames read. */
package dev.ringo.node.bulk.parquet;
