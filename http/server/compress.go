package server

import (
	"compress/gzip"
	"errors"
	"io"
	"net/http"
	"strconv"
	"strings"
	"sync"

	"github.com/assaydb/assay/storage/errs"
	kgzip "github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"
)

// acceptedEncoding picks the response compression from an Accept-Encoding header, preferring zstd to gzip.
func acceptedEncoding(header string) string {
	best, bestQ := "", 0.0
	for part := range strings.SplitSeq(header, ",") {
		name, params, _ := strings.Cut(part, ";")
		name, q := strings.ToLower(strings.TrimSpace(name)), 1.0
		if text, ok := strings.CutPrefix(strings.TrimSpace(params), "q="); ok {
			q, _ = strconv.ParseFloat(text, 64)
		}
		if (name == "zstd" && q >= bestQ || name == "gzip" && q > bestQ) && q > 0 {
			best, bestQ = name, q
		}
	}
	return best
}

// flushCloser is a compressor or a pass-through.
type flushCloser interface {
	io.Writer
	Flush() error
	Close() error
}

type uncompressed struct{ io.Writer }

func (uncompressed) Flush() error { return nil }

func (uncompressed) Close() error { return nil }

// compressTo sets Content-Encoding and returns the writer for the body. Close ends the compressed stream and leaves w
// open. Do not call it after a failure: the stream would look complete.
func compressTo(w http.ResponseWriter, encoding string) (flushCloser, error) {
	w.Header().Add("Vary", "Accept-Encoding")
	idle := idleCompressors[encoding]
	if idle == nil {
		return uncompressed{w}, nil
	}

	w.Header().Set("Content-Encoding", encoding)
	c, ok := idle.Get().(compressor)
	if !ok {
		var err error
		if c, err = newCompressor(encoding); err != nil {
			return nil, err
		}
	}
	c.Reset(w)
	return &borrowedCompressor{c, idle}, nil
}

type compressor interface {
	flushCloser
	Reset(io.Writer)
}

// idleCompressors holds closed compressors by encoding. A new one allocates about 2 MB.
var idleCompressors = map[string]*sync.Pool{"zstd": {}, "gzip": {}}

func newCompressor(encoding string) (compressor, error) {
	if encoding == "gzip" {
		return kgzip.NewWriterLevel(nil, kgzip.BestSpeed)
	}
	return zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1),
		zstd.WithWindowSize(1<<20))
}

// borrowedCompressor gives its compressor back on Close, and then discards writes: they must not reach the next
// response.
type borrowedCompressor struct {
	flushCloser
	idle *sync.Pool
}

func (b *borrowedCompressor) Close() error {
	err := b.flushCloser.Close()
	if c, ok := b.flushCloser.(compressor); ok && err == nil {
		c.Reset(io.Discard)
		b.idle.Put(c)
	}
	b.flushCloser = uncompressed{io.Discard}
	return err
}

// decompressBody decodes the Content-Encoding of a small request body. The limit applies to the output, so a
// decompression bomb results in 413.
func decompressBody(r *http.Request, limit int64) (io.Reader, error) {
	var body io.Reader = r.Body
	switch encoding := strings.ToLower(r.Header.Get("Content-Encoding")); encoding {
	case "", "identity":
	case "gzip":
		g, err := gzip.NewReader(r.Body)
		if err != nil {
			return nil, errs.New(errs.Invalid, "bad-gzip", "the body is not gzip: %w", err)
		}
		body = g
	case "zstd":
		z, err := zstd.NewReader(r.Body, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(64<<20))
		if err != nil {
			return nil, errs.New(errs.Invalid, "bad-zstd", "the body is not zstd: %w", err)
		}
		body = z.IOReadCloser()
	default:
		return nil, errs.New(errs.MediaType, "bad-encoding", "Content-Encoding %q is not supported", encoding).
			WithHint("use gzip, zstd or none")
	}
	return &limitedReader{r: body, left: limit, limit: limit}, nil
}

// limitedReader fails after more than limit bytes.
type limitedReader struct {
	r           io.Reader
	left, limit int64
}

func (b *limitedReader) Read(p []byte) (int, error) {
	if int64(len(p)) > b.left+1 {
		p = p[:b.left+1]
	}
	n, err := b.r.Read(p)
	if b.left -= int64(n); b.left < 0 {
		return n, errs.New(errs.TooLarge, "body-too-large", "the body is larger than the limit of %d bytes", b.limit)
	}
	if err != nil && !errors.Is(err, io.EOF) && errs.As(err) == nil {
		err = errs.New(errs.Invalid, "bad-body", "the body cannot be read: %w", err)
	}
	return n, err
}
