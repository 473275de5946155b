// Package parquetmeta decodes the Thrift metadata of untrusted Parquet files: [Footer], [PageHeader], the page index
// and bloom filter headers. It reads only the fields that Assay uses; field numbers are those of parquet.thrift.
//
// It has its own Thrift reader for two reasons. parquet-go's structs cannot distinguish an absent null_count or
// is_max_value_exact from a zero value, and correct pruning depends on the difference; absent numbers are -1 here
// wherever 0 has a meaning. And this reader never allocates for a count that the input could not contain.
//
// Source: https://github.com/apache/parquet-format/blob/master/src/main/thrift/parquet.thrift
//
// Test it with: make test PKG=./storage/segment
package parquetmeta
