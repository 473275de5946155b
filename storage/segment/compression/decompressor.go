package compression

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"

	"github.com/parquet-go/parquet-go/format"

	"github.com/andybalholm/brotli"
	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/snappy"
	"github.com/klauspost/compress/zstd"
)

// Decompressor decompresses untrusted pages to exactly the size in their header. parquet-go's codecs grow their buffers
// until the stream ends, which a decompression bomb could exploit. The zero value is ready to use.
type Decompressor struct {
	gzip   gzip.Reader
	brotli *brotli.Reader
	zstd   *zstd.Decoder
}

// Decompress fills dst exactly or fails.
func (u *Decompressor) Decompress(codec format.CompressionCodec, dst, src []byte) error {
	switch codec {
	case format.Snappy:
		return decompressSnappy(dst, src)
	case format.Gzip:
		if err := u.gzip.Reset(bytes.NewReader(src)); err != nil {
			return fmt.Errorf("gzip: %w", err)
		}
		return readExactly(dst, &u.gzip)
	case format.Brotli:
		if u.brotli == nil {
			u.brotli = brotli.NewReader(nil)
		}
		if err := u.brotli.Reset(bytes.NewReader(src)); err != nil {
			return fmt.Errorf("brotli: %w", err)
		}
		return readExactly(dst, u.brotli)
	case format.Zstd:
		return u.decompressZstd(dst, src)
	case format.Lz4Raw:
		_, err := decompressLZ4(dst, src)
		return err
	case format.Lz4:
		return decompressHadoopLZ4(dst, src)
	}
	return fmt.Errorf("the codec %d is unknown", codec)
}

// CheckSupported returns an error unless Decompressor supports the Parquet codec.
func CheckSupported(codec format.CompressionCodec) error {
	switch {
	case codec == format.LZO:
		return fmt.Errorf("the codec LZO cannot be read")
	case codec < format.Uncompressed || codec > format.Lz4Raw:
		return fmt.Errorf("the codec %d is unknown", codec)
	}
	return nil
}

// readExactly reads exactly len(dst) bytes, after which the stream must end.
func readExactly(dst []byte, r io.Reader) error {
	if n, err := io.ReadFull(r, dst); err != nil {
		return fmt.Errorf("decompress: %w after %d of %d bytes", err, n, len(dst))
	}
	var more [1]byte
	if n, err := r.Read(more[:]); n > 0 || err != io.EOF {
		return fmt.Errorf("decompress: more than the expected %d bytes", len(dst))
	}
	return nil
}

func decompressSnappy(dst, src []byte) error {
	n, err := snappy.DecodedLen(src)
	if err == nil && n != len(dst) {
		err = fmt.Errorf("%d bytes instead of %d", n, len(dst))
	}
	if err == nil {
		_, err = snappy.Decode(dst, src)
	}
	if err != nil {
		return fmt.Errorf("decompress: %w", err)
	}
	return nil
}

func (u *Decompressor) decompressZstd(dst, src []byte) (err error) {
	if u.zstd == nil {
		u.zstd, err = zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecodeAllCapLimit(true),
			zstd.WithDecoderMaxWindow(maxZstdWindow), zstd.WithDecoderLowmem(true))
		if err != nil {
			return fmt.Errorf("zstd: %w", err)
		}
	}

	out, err := u.zstd.DecodeAll(src, dst[:0:len(dst)])
	if err != nil {
		return fmt.Errorf("decompress: %w", err)
	}
	if len(out) != len(dst) {
		return fmt.Errorf("decompress: %d bytes instead of %d", len(out), len(dst))
	}
	return nil
}

// maxZstdWindow is the largest window that a page may ask for.
const maxZstdWindow = 128 << 20

// decompressHadoopLZ4 reads blocks that are each prefixed with two big-endian sizes. Some writers use the same codec
// number for a bare LZ4 block.
func decompressHadoopLZ4(dst, src []byte) error {
	if err := hadoopBlocks(dst, src); err != nil {
		_, rawErr := decompressLZ4(dst, src)
		if rawErr != nil {
			return err
		}
	}
	return nil
}

func hadoopBlocks(dst, src []byte) error {
	for len(src) > 0 {
		if len(src) < 8 {
			return fmt.Errorf("decompress: block header truncated to %d bytes", len(src))
		}
		raw, stored := binary.BigEndian.Uint32(src), binary.BigEndian.Uint32(src[4:])
		if src = src[8:]; uint64(raw) > uint64(len(dst)) || uint64(stored) > uint64(len(src)) {
			return fmt.Errorf("decompress: a block of %d bytes from %d, but only %d and %d remain",
				raw, stored, len(dst), len(src))
		}
		if _, err := decompressLZ4(dst[:raw:raw], src[:stored]); err != nil {
			return err
		}
		dst, src = dst[raw:], src[stored:]
	}

	if len(dst) > 0 {
		return fmt.Errorf("decompress: %d bytes are missing", len(dst))
	}
	return nil
}
