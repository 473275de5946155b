package encoding

import "github.com/parquet-go/parquet-go/format"

// Kind is the encoding of a chunk's data pages. The values are stored on disk; only append new ones.
type Kind uint8

// Encodings that segments use.
const (
	Plain Kind = iota
	Dictionary
	Delta       // DELTA_BINARY_PACKED
	DeltaLength // DELTA_LENGTH_BYTE_ARRAY
)

// Parquet returns the encoding's identifier in parquet.thrift.
func (k Kind) Parquet() format.Encoding {
	return [...]format.Encoding{
		format.Plain, format.RLEDictionary, format.DeltaBinaryPacked, format.DeltaLengthByteArray,
	}[k]
}
