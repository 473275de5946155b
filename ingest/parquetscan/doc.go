// Package parquetscan reads an uploaded Parquet file as chunks of columns. A column with a dictionary is handed over as
// its codes. Each entry, and each value of another column, becomes a cell of text, and NULL an empty one. Parquet loads
// thus share conversion, accounting and rejects with CSV.
//
// Statistics in the file are never trusted. A value that its column cannot hold rejects the row; a page that does not
// decode fails the file. A row group's bytes are divided evenly among its rows, so that the byte ledger balances. A
// record's line is its row number, from 1.
//
// A Scanner starts no goroutines and is not safe for concurrent use.
//
// Loads of whole files are tested in package ingest.
package parquetscan
