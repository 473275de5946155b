package auth

import (
	"crypto/sha256"
	"crypto/subtle"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/assaydb/assay/storage/errs"
)

const (
	// MinTokenBytes is the minimum length of a token in a token file; shorter tokens could be guessed.
	MinTokenBytes = 16

	rereadEvery = 250 * time.Millisecond
	// An editor or a shell redirection leaves the file empty or missing for a moment.
	rewritePause = 100 * time.Millisecond
)

// tokenFile holds the hashes of the tokens in a file, and follows changes to it. Each line is "TOKEN", "NAME TOKEN" or
// a # comment. Tokens with the same name are the same principal and can see each other's work.
type tokenFile struct {
	path string
	log  *slog.Logger

	mu      sync.Mutex
	checked time.Time
	tokens  []fileToken
	problem string // the last one that was logged
}

type fileToken struct {
	name string
	digests
}

func openTokenFile(path string, log *slog.Logger) (*tokenFile, error) {
	tokens, err := readTokenFile(path)
	if info, err := os.Stat(path); err == nil && info.Mode().Perm()&0o006 != 0 {
		log.Warn("every user of this machine has access to the token file", "do", "chmod o-rw "+path)
	}
	return &tokenFile{path: path, log: log, checked: time.Now(), tokens: tokens}, err
}

// current returns the tokens in force; a nil file has none. The valid lines of a faulty file count, so that a typing
// error neither locks everybody out nor keeps a deleted token alive.
func (f *tokenFile) current() []fileToken {
	if f == nil {
		return nil
	}

	f.mu.Lock()
	defer f.mu.Unlock()
	if time.Since(f.checked) < rereadEvery {
		return f.tokens
	}

	tokens, err := readTokenFile(f.path)
	if err != nil && f.problem == "" {
		time.Sleep(rewritePause)
		tokens, err = readTokenFile(f.path)
	}
	if err == nil {
		f.problem = ""
	} else if err.Error() != f.problem {
		f.problem = err.Error()
		f.log.Warn("the token file has a problem", "error", err, "valid_tokens", len(tokens))
	}
	f.tokens, f.checked = tokens, time.Now()
	return tokens
}

// find returns the token with a hash. It always compares every entry, to avoid a timing leak.
func (f *tokenFile) find(hash []byte) (found fileToken, ok bool) {
	for _, token := range f.current() {
		if subtle.ConstantTimeCompare(hash, token.Hash) == 1 {
			found, ok = token, true
		}
	}
	return found, ok
}

// readTokenFile returns the valid tokens and the first problem.
func readTokenFile(path string) (tokens []fileToken, problem error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return nil, errs.New(errs.Invalid, "bad-token-file", "read the token file: %w", err)
	}

	for i, line := range strings.Split(strings.TrimPrefix(string(raw), "\ufeff"), "\n") {
		words := strings.Fields(line)
		last := len(words) - 1
		switch {
		case len(words) == 0 || strings.HasPrefix(words[0], "#"):
		case len(words) <= 2 && len(words[last]) >= MinTokenBytes:
			tokens = append(tokens, fileToken{strings.Join(words[:last], ""), digestsOf(words[last])})
		case problem == nil:
			problem = errs.New(errs.Invalid, "bad-token-file",
				"%s:%d: expected an optional name and a token of at least %d characters", path, i+1, MinTokenBytes)
		}
	}

	if len(tokens) == 0 && problem == nil {
		problem = errs.New(errs.Invalid, "bad-token-file", "%s contains no tokens", path).
			WithHint("add one token per line; generate one with: openssl rand -hex 32")
	}
	nameUnnamed(tokens)
	return tokens, problem
}

// nameUnnamed derives the names of several unnamed tokens from their hashes. With names based on position, removing a
// line, or ordering the file differently on another node, would give a token access to someone else's results.
func nameUnnamed(tokens []fileToken) {
	var unnamed []*fileToken
	for i := range tokens {
		if tokens[i].name == "" {
			unnamed = append(unnamed, &tokens[i])
		}
	}

	if len(unnamed) == 1 {
		unnamed[0].name = "token-1"
		return
	}
	for _, token := range unnamed {
		digest := sha256.Sum256(append([]byte("name "), token.Hash...))
		token.name = fmt.Sprintf("token-%x", digest[:4])
	}
}
