// Package auth authenticates requests by bearer token. Tokens are read from a file once, stored as hashes and compared
// in constant time, so that neither a core dump nor a timing attack reveals them.
//
// Tokens is immutable and safe for concurrent use.
package auth

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"crypto/subtle"
	"fmt"
	"net/http"
	"os"
	"strings"

	"github.com/assaydb/assay/storage/errs"
)

// MinTokenBytes is the minimum token length; shorter tokens could be guessed.
const MinTokenBytes = 16

// Tokens are the accepted bearer tokens.
type Tokens struct{ entries []entry }

type entry struct {
	name string
	hash [sha256.Size]byte
}

// ReadFile reads a token file. Each line is "TOKEN", "NAME TOKEN" or a # comment. Tokens with the same name are the
// same principal and can see each other's work.
func ReadFile(name string) (*Tokens, error) {
	raw, err := os.ReadFile(name)
	if err != nil {
		return nil, errs.New(errs.Invalid, "bad-token-file", "read the token file: %w", err)
	}

	t := &Tokens{}
	var unnamed []int
	lines := bufio.NewScanner(bytes.NewReader(raw))
	for n := 1; lines.Scan(); n++ {
		words := strings.Fields(lines.Text())
		if len(words) == 0 || strings.HasPrefix(words[0], "#") {
			continue
		}
		if len(words) > 2 || len(words[len(words)-1]) < MinTokenBytes {
			return nil, errs.New(errs.Invalid, "bad-token-file",
				"%s:%d: expected an optional name and a token of at least %d characters", name, n, MinTokenBytes)
		}

		e := entry{name: "token-1", hash: sha256.Sum256([]byte(words[len(words)-1]))}
		if len(words) == 2 {
			e.name = words[0]
		} else {
			unnamed = append(unnamed, len(t.entries))
		}
		t.entries = append(t.entries, e)
	}

	if err := lines.Err(); err != nil {
		return nil, errs.New(errs.Invalid, "bad-token-file", "read %s: %w", name, err)
	}
	if len(t.entries) == 0 {
		return nil, errs.New(errs.Invalid, "bad-token-file", "%s contains no tokens", name).
			WithHint("add one token per line; generate one with: openssl rand -hex 32")
	}
	if len(unnamed) > 1 {
		t.nameByHash(unnamed)
	}
	return t, nil
}

// nameByHash derives the names of unnamed tokens from their hashes. With names based on position, removing a line, or
// ordering the file differently on another node, would give a token access to someone else's results.
func (t *Tokens) nameByHash(unnamed []int) {
	for _, i := range unnamed {
		digest := sha256.Sum256(append([]byte("name "), t.entries[i].hash[:]...))
		t.entries[i].name = fmt.Sprintf("token-%x", digest[:4])
	}
}

// Identify returns the name of the request's bearer token. It always compares every entry, to avoid a timing leak.
func (t *Tokens) Identify(r *http.Request) (string, error) {
	scheme, token, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	if !strings.EqualFold(scheme, "Bearer") || token == "" {
		return "", errs.New(errs.Unauthed, "no-token", "this server requires a bearer token").
			WithHint("send the header Authorization: Bearer TOKEN, or set ASSAY_TOKEN for the command line")
	}

	hash := sha256.Sum256([]byte(strings.TrimSpace(token)))
	found := ""
	for i := range t.entries {
		if subtle.ConstantTimeCompare(hash[:], t.entries[i].hash[:]) == 1 {
			found = t.entries[i].name
		}
	}

	if found == "" {
		return "", errs.New(errs.Unauthed, "bad-token", "invalid bearer token")
	}
	return found, nil
}
