package compression

import (
	"fmt"

	"github.com/assaydb/assay/storage/schema"
	"github.com/parquet-go/parquet-go/compress"
	"github.com/parquet-go/parquet-go/compress/gzip"
	"github.com/parquet-go/parquet-go/compress/lz4"
	"github.com/parquet-go/parquet-go/compress/snappy"
	"github.com/parquet-go/parquet-go/compress/zstd"
	"github.com/parquet-go/parquet-go/format"
	rawlz4 "github.com/pierrec/lz4/v4"
)

// Codec is the compression of a chunk in a segment. The values are stored on disk; only append new ones.
type Codec uint8

// Codecs that segments use.
const (
	None Codec = iota
	Zstd
	Snappy
	Gzip
	LZ4
)

// CodecOf returns the codec for a table setting. The default is zstd.
func CodecOf(c schema.Codec) Codec {
	switch c {
	case schema.CodecSnappy:
		return Snappy
	case schema.CodecGzip:
		return Gzip
	case schema.CodecLZ4:
		return LZ4
	case schema.CodecNone:
		return None
	}
	return Zstd
}

// Parquet returns the codec's identifier in parquet.thrift.
func (k Codec) Parquet() format.CompressionCodec {
	return [...]format.CompressionCodec{format.Uncompressed, format.Zstd, format.Snappy, format.Gzip, format.Lz4Raw}[k]
}

// codecs is shared by all writers and files. Its entries hold only pools of scratch memory; a zstd decoder per open
// file would be larger than the file's index. zstd runs at its fastest level, because short pages of dictionary codes
// gain little from the others.
var codecs = [...]compress.Codec{
	Zstd: &zstd.Codec{Level: zstd.SpeedFastest}, Snappy: &snappy.Codec{},
	Gzip: &gzip.Codec{}, LZ4: &lz4.Codec{},
}

// Compress compresses src, reusing the memory of dst. The codec must not be None.
func (k Codec) Compress(dst, src []byte) ([]byte, error) {
	out, err := codecs[k].Encode(dst[:0], src)
	if err != nil {
		return nil, fmt.Errorf("compress: %w", err)
	}
	return out, nil
}

// Decompress fills exactly size bytes or fails. dst's memory is used when it is large enough.
func (k Codec) Decompress(dst, src []byte, size int) ([]byte, error) {
	if int(k) >= len(codecs) || codecs[k] == nil {
		return nil, fmt.Errorf("no codec %d", k)
	}
	if cap(dst) < size {
		dst = make([]byte, size)
	}
	if k == LZ4 {
		return decompressLZ4(dst[:size], src)
	}
	if k == Zstd && decompressRecords(dst[:size], src) {
		return dst[:size], nil
	}

	out, err := codecs[k].Decode(dst[:size], src)
	if err != nil {
		return nil, fmt.Errorf("decompress: %w", err)
	}
	if len(out) != size {
		return nil, fmt.Errorf("decompress: %d bytes instead of %d", len(out), size)
	}
	return out, nil
}

// decompressLZ4 decompresses to a known size. parquet-go's codec retries with ever larger buffers, endlessly if the
// input is corrupt.
func decompressLZ4(dst, src []byte) ([]byte, error) {
	n, err := rawlz4.UncompressBlock(src, dst)
	if err != nil {
		return nil, fmt.Errorf("decompress: %w", err)
	}
	if n != len(dst) {
		return nil, fmt.Errorf("decompress: %d bytes instead of %d", n, len(dst))
	}
	return dst, nil
}

// CheckRatio rejects an implausible uncompressed size before memory is allocated for it.
func CheckRatio(stored int, raw int64) error {
	if raw > maxExpansion*int64(stored)+1<<16 {
		return fmt.Errorf("%d bytes claim to expand to %d", stored, raw)
	}
	return nil
}

// maxExpansion exceeds the compression ratio of any real page; zstd on long runs comes closest.
const maxExpansion = 1 << 15
