package source

import (
	"bufio"
	"bytes"
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"
	"io"
	"strings"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"
)

// Limits bounds a body. Zero values mean the defaults.
type Limits struct {
	MaxBytes int64 // decoded bytes
	MaxRatio int64 // decoded to encoded bytes, beyond the first RatioFree decoded ones
}

// Defaults of Limits.
const (
	DefaultMaxBytes = 1 << 40
	DefaultMaxRatio = 200
	RatioFree       = 64 << 20 // decoded bytes before MaxRatio applies
	maxWindow       = 16 << 20 // bounds the zstd decoder's memory; twice the window of "zstd -19"
	maxLayers       = 2        // a .gz file sent with a Content-Encoding
)

// Reader decodes a body. After io.EOF, Digest and Bytes cover the whole decoded stream.
type Reader struct {
	in       *countingReader
	buffered *bufio.Reader // the output of the last decoder
	closers  []func()
	limits   Limits
	sum      hash.Hash
	bytes    int64
	upload   *countingReader // the outermost body, to which MaxRatio refers
	zip      bool
	err      error
}

// Open starts decoding. encoding is the Content-Encoding; compression is also detected from magic numbers.
func Open(body io.Reader, encoding string, limits Limits) (*Reader, error) {
	limits.MaxBytes = cmp.Or(max(limits.MaxBytes, 0), DefaultMaxBytes)
	limits.MaxRatio = cmp.Or(max(limits.MaxRatio, 0), DefaultMaxRatio)

	s := &Reader{in: &countingReader{r: body}, limits: limits, sum: sha256.New()}
	s.upload = s.in
	declared := strings.ToLower(strings.TrimSpace(encoding))
	switch declared {
	case "", "identity", "gzip", "x-gzip", "zstd":
	default:
		return nil, errs.New(errs.MediaType, "bad-encoding", "unsupported Content-Encoding %q", encoding).
			WithHint("send gzip, zstd or plain bytes")
	}

	if err := s.stackDecoders(strings.TrimPrefix(declared, "x-")); err != nil {
		s.Close()
		return nil, err
	}
	return s, nil
}

// IsZip reports whether the decoded bytes are a ZIP archive, which includes workbooks.
func (s *Reader) IsZip() bool { return s.zip }

// OpenNested decodes content that was extracted from s. Nesting does not multiply the limits.
func (s *Reader) OpenNested(content io.Reader) (*Reader, error) {
	inner, err := Open(content, "", s.limits)
	if err == nil {
		inner.upload = s.upload
	}
	return inner, err
}

// CheckSize returns an error if the bytes received so far may not expand to the given size.
func (s *Reader) CheckSize(decoded int64) error {
	switch {
	case decoded > s.limits.MaxBytes:
		return errs.New(errs.TooLarge, "upload-too-large", "the upload is larger than %d decoded bytes (max-decoded)",
			s.limits.MaxBytes).WithHint("split the file, or raise the limit with --max-decoded")
	case decoded > RatioFree && decoded/s.limits.MaxRatio > s.upload.n:
		return errs.New(errs.TooLarge, "decompression-ratio",
			"the upload grows more than %d-fold when decompressed (max-ratio)", s.limits.MaxRatio).
			WithHint("send it uncompressed, or raise the limit with --max-ratio")
	}
	return nil
}

// stackDecoders adds a decoder for the declared encoding and for a compressed file inside it.
func (s *Reader) stackDecoders(declared string) error {
	var r io.Reader = s.in
	for layer := 0; ; layer++ {
		buffered := bufio.NewReaderSize(r, 64<<10)
		head, err := buffered.Peek(magicBytes)
		if err != nil && err != io.EOF {
			return s.classifyError(err)
		}

		magic := detectCompression(head)
		if declared != "" && declared != "identity" && magic != declared && len(head) > 0 {
			return errs.New(errs.MediaType, "bad-encoding",
				"the body is not %s, as its Content-Encoding declares", declared)
		}

		declared = ""
		if magic == "" {
			s.buffered, s.zip = buffered, isZip(head)
			return checkMagic(head)
		}
		if layer == maxLayers {
			return errs.New(errs.MediaType, "bad-encoding", "the upload has more than %d layers of compression",
				maxLayers).WithHint("send gzip, zstd or plain bytes")
		}
		if r, err = s.newDecoder(magic, buffered); err != nil {
			return s.classifyError(err)
		}
	}
}

func detectCompression(head []byte) string {
	switch {
	case bytes.HasPrefix(head, []byte{0x1f, 0x8b}):
		return "gzip"
	case bytes.HasPrefix(head, []byte{0x28, 0xb5, 0x2f, 0xfd}):
		return "zstd"
	}
	return ""
}

func (s *Reader) newDecoder(encoding string, r io.Reader) (io.Reader, error) {
	if encoding == "gzip" {
		return gzip.NewReader(r)
	}

	z, err := zstd.NewReader(r, zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true),
		zstd.WithDecoderMaxWindow(maxWindow))
	if err == nil {
		s.closers = append(s.closers, z.Close)
	}
	return z, err
}

// Format detects the format of the decoded bytes. Call it before the first Read.
func (s *Reader) Format() (Format, error) {
	head, err := s.buffered.Peek(formatBytes)
	if err != nil && err != io.EOF {
		return "", s.classifyError(err)
	}
	return detectFormat(head)
}

// Read returns decoded bytes. Errors are sticky.
func (s *Reader) Read(p []byte) (int, error) {
	if s.err != nil {
		return 0, s.err
	}

	n, err := s.buffered.Read(p)
	s.sum.Write(p[:n])
	s.bytes += int64(n)
	if s.err = s.CheckSize(s.bytes); s.err == nil && err != nil {
		s.err = s.classifyError(err)
	}

	if s.err != nil && s.err != io.EOF {
		return 0, s.err
	}
	return n, s.err
}

// classifyError distinguishes truncation, corruption and transport errors.
func (s *Reader) classifyError(err error) error {
	switch {
	case err == io.EOF:
		return io.EOF
	case s.in.err != nil && s.in.err != io.EOF:
		return fmt.Errorf("receive the upload: %w", s.in.err)
	case errors.Is(err, io.ErrUnexpectedEOF):
		return errs.New(errs.Invalid, "truncated", "the compressed upload is truncated after %d bytes", s.in.n).
			WithHint("send the complete file")
	case errors.Is(err, zstd.ErrWindowSizeExceeded) || errors.Is(err, zstd.ErrDecoderSizeExceeded):
		return errs.New(errs.TooLarge, "zstd-window", "the zstd upload needs a window above %d bytes: %w",
			maxWindow, err).WithHint("compress it with zstd -19 or less and without --long")
	}
	return errs.New(errs.Invalid, "damaged", "the compressed upload is damaged near byte %d: %w", s.in.n, err)
}

// Digest is the SHA-256 of the decoded bytes so far.
func (s *Reader) Digest() schema.Digest { return schema.Digest(s.sum.Sum(nil)) }

// Bytes counts the decoded bytes so far.
func (s *Reader) Bytes() int64 { return s.bytes }

// Close frees the decoders; it does not close the body.
func (s *Reader) Close() {
	for _, f := range s.closers {
		f()
	}
	s.closers = nil
}

// countingReader counts the encoded bytes and records the body's last error.
type countingReader struct {
	r   io.Reader
	n   int64
	err error
}

func (c *countingReader) Read(p []byte) (int, error) {
	n, err := c.r.Read(p)
	c.n += int64(n)
	if err != nil {
		c.err = err
	}
	return n, err
}
