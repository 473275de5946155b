package certs

import (
	"bytes"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/storage/errs"
)

const (
	gossipKeyBytes = 32 // AES-256
	maxGossipKeys  = 8
)

// gossipKey is one line of gossip.key.
type gossipKey struct {
	key     []byte
	created time.Time // zero if not recorded
}

const createdPrefix = "made "

// ParseGossipKeys parses a gossip.key file: one base64 key of 32 bytes per line, encryption key first. `#` starts a
// comment.
func ParseGossipKeys(text []byte) ([][]byte, error) {
	lines, err := parseGossip(text)
	if err != nil {
		return nil, err
	}
	keys := make([][]byte, len(lines))
	for i, l := range lines {
		keys[i] = l.key
	}
	return keys, nil
}

func parseGossip(text []byte) ([]gossipKey, error) {
	var all []gossipKey
	number := 0
	for line := range bytes.Lines(text) {
		number++
		word, comment, _ := strings.Cut(string(line), "#")
		word = strings.TrimSpace(word)
		if word == "" {
			continue
		}

		key, err := base64.StdEncoding.Strict().DecodeString(word)
		if err != nil || len(key) != gossipKeyBytes {
			return nil, errs.New(errs.Invalid, "bad-gossip-key", "line %d is not a key of %d bytes in base64",
				number, gossipKeyBytes)
		}
		if slices.ContainsFunc(all, func(k gossipKey) bool { return bytes.Equal(k.key, key) }) {
			continue
		}
		all = append(all, gossipKey{key, parseCreated(comment)})
	}

	switch {
	case len(all) == 0:
		return nil, errs.New(errs.Invalid, "bad-gossip-key", "there is no key in it")
	case len(all) > maxGossipKeys:
		return nil, errs.New(errs.Invalid, "bad-gossip-key", "there are %d keys in it, more than %d",
			len(all), maxGossipKeys)
	}
	return all, nil
}

func parseCreated(comment string) time.Time {
	text, _ := strings.CutPrefix(strings.TrimSpace(comment), createdPrefix)
	at, err := time.Parse(time.RFC3339Nano, text)
	if err != nil {
		return time.Time{} // a hand-written comment
	}
	return at
}

func formatGossip(all []gossipKey) []byte {
	var out bytes.Buffer
	out.WriteString("# Keys of the gossip between nodes: the first encrypts, all decrypt.\n")
	for _, k := range all {
		out.WriteString(base64.StdEncoding.EncodeToString(k.key))
		if !k.created.IsZero() {
			fmt.Fprintf(&out, " # %s%s", createdPrefix, k.created.UTC().Format(time.RFC3339Nano))
		}
		out.WriteByte('\n')
	}
	return out.Bytes()
}

func newGossipKey(now time.Time) (gossipKey, error) {
	key := make([]byte, gossipKeyBytes)
	_, err := rand.Read(key)
	return gossipKey{key, now}, err
}

// ReadGossipKeys reads a gossip.key.
func ReadGossipKeys(name string) ([][]byte, error) {
	text, err := os.ReadFile(name)
	if err != nil {
		return nil, fmt.Errorf("read the gossip key: %w", err)
	}
	keys, err := ParseGossipKeys(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return keys, nil
}
