package sessions

import (
	"bytes"
	"compress/flate"
	"encoding/base64"
	"encoding/binary"
	"hash/crc32"
	"io"

	"github.com/assaydb/assay/storage/errs"
)

// A token is the URL-safe base64 encoding of:
//
//	version (1 byte) | compression (1 byte) | CRC-32C of the state (4 bytes) | state
//
// The state (see codec.go) is plain or deflated, whichever is shorter.
const (
	tokenVersion = 1
	plain        = 0
	deflated     = 1
	headerBytes  = 6
)

const (
	// MaxTokenBytes leaves space for a cookie's name and attributes within the browser limit of 4096 bytes.
	MaxTokenBytes = 3900
	// MaxStateBytes bounds what a token unpacks to.
	MaxStateBytes = 16 << 10
)

// Pack computes the token, after which s must not change. It fails if the state is too large.
func (s *State) Pack() error {
	raw := s.encode()
	if len(raw) > MaxStateBytes {
		return s.tooLarge(len(raw), MaxStateBytes)
	}

	out := []byte{tokenVersion, plain}
	out = binary.LittleEndian.AppendUint32(out, checksum(raw))
	if small := deflate(raw); len(small) < len(raw) {
		out[1], raw = deflated, small
	}

	text := base64.RawURLEncoding.EncodeToString(append(out, raw...))
	if len(text) > MaxTokenBytes {
		return s.tooLarge(len(text), MaxTokenBytes)
	}
	s.token = text
	return nil
}

// Parse reads a token. An empty one is a new session.
func Parse(token string) (*State, error) {
	if token == "" {
		return nil, nil
	}
	if len(token) > MaxTokenBytes {
		return nil, invalidToken("has %d bytes, at most %d are allowed", len(token), MaxTokenBytes)
	}

	all, err := base64.RawURLEncoding.Strict().DecodeString(token)
	switch {
	case err != nil:
		return nil, invalidToken("contains invalid characters")
	case len(all) < headerBytes:
		return nil, invalidToken("is cut short")
	case all[0] > tokenVersion:
		return nil, invalidToken("was made by a newer version (format %d, this node supports up to %d)",
			all[0], tokenVersion)
	case all[0] != tokenVersion || all[1] > deflated:
		return nil, invalidToken("is damaged")
	}

	raw := all[headerBytes:]
	if all[1] == deflated {
		if raw, err = inflate(raw); err != nil {
			return nil, err
		}
	}
	if checksum(raw) != binary.LittleEndian.Uint32(all[2:]) {
		return nil, invalidToken("is damaged")
	}

	s, err := decode(raw)
	if err != nil {
		return nil, invalidToken("is damaged")
	}
	s.token = token
	return s, nil
}

func checksum(b []byte) uint32 { return crc32.Checksum(b, crc32.MakeTable(crc32.Castagnoli)) }

func invalidToken(format string, args ...any) error {
	return errs.New(errs.Invalid, "bad-session", "the session cannot be read: it "+format, args...).
		WithHint("omit it to start a new session")
}

func deflate(raw []byte) []byte {
	var out bytes.Buffer
	w, err := flate.NewWriterDict(&out, flate.BestCompression, []byte(dictionary))
	if err != nil {
		panic("BUG: deflate: " + err.Error())
	}
	w.Write(raw) //nolint:errcheck // a bytes.Buffer cannot fail
	w.Close()    //nolint:errcheck // as above
	return out.Bytes()
}

// inflate decompresses at most MaxStateBytes.
func inflate(b []byte) ([]byte, error) {
	r := flate.NewReaderDict(bytes.NewReader(b), []byte(dictionary))
	raw, err := io.ReadAll(io.LimitReader(r, MaxStateBytes+1))
	if err != nil {
		return nil, invalidToken("is damaged")
	}
	if len(raw) > MaxStateBytes {
		return nil, invalidToken("unpacks to more than %d bytes", MaxStateBytes)
	}
	return raw, nil
}
