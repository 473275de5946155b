// Package password hashes and verifies passwords with argon2id (RFC 9106). Hashes are PHC strings, which carry their
// own parameters. All functions are safe for concurrent use.
package password

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"encoding/base64"
	"fmt"
	"runtime"
	"strings"
	"unicode/utf8"

	"github.com/assaydb/assay/storage/errs"
	"golang.org/x/crypto/argon2"
)

// Bounds on a password.
const (
	MinCharacters = 8
	MaxBytes      = 1024
)

const (
	memoryKiB = 19 * 1024 // with two passes, as OWASP's password storage cheat sheet recommends
	passes    = 2
	saltBytes = 16
	keyBytes  = 32
	format    = "$argon2id$v=19$m=%d,t=%d,p=1$%s"
)

// permits bounds the memory and the cores that a flood of sign-ins can take. Both belong to the process, not to a node.
var permits = make(chan struct{}, min(4, max(1, runtime.GOMAXPROCS(0)/2)))

type parameters struct {
	memoryKiB, passes uint32
	salt              []byte
}

func defaults() parameters { return parameters{memoryKiB, passes, make([]byte, saltBytes)} }

func (p parameters) derive(ctx context.Context, plain string) ([]byte, error) {
	select {
	case permits <- struct{}{}:
		defer func() { <-permits }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	return argon2.IDKey([]byte(plain), p.salt, p.passes, p.memoryKiB, 1, keyBytes), nil
}

// Hash returns the salted hash of a new password.
func Hash(ctx context.Context, plain string) (string, error) {
	if utf8.RuneCountInString(plain) < MinCharacters || len(plain) > MaxBytes {
		return "", errs.New(errs.Invalid, "bad-password",
			"a password needs at least %d characters and at most %d bytes", MinCharacters, MaxBytes)
	}

	p := defaults()
	_, _ = rand.Read(p.salt) // never fails
	key, err := p.derive(ctx, plain)
	if err != nil {
		return "", err
	}
	encode := base64.RawStdEncoding.EncodeToString
	return fmt.Sprintf(format, p.memoryKiB, p.passes, encode(p.salt)+"$"+encode(key)), nil
}

// Verify reports whether plain is the password of hash. An empty or malformed hash matches nothing but takes the usual
// time, so that timing does not reveal which users exist. It fails only if ctx ends.
func Verify(ctx context.Context, hash, plain string) (bool, error) {
	if len(plain) > MaxBytes {
		return false, nil
	}

	p, want := parse(hash)
	got, err := p.derive(ctx, plain)
	return err == nil && subtle.ConstantTimeCompare(got, want) == 1, err
}

// parse returns the default parameters and no key if hash is malformed or unreasonably expensive.
func parse(hash string) (p parameters, key []byte) {
	var rest string
	_, err := fmt.Sscanf(hash, format, &p.memoryKiB, &p.passes, &rest)
	if err != nil || p.memoryKiB > 256*1024 || p.passes < 1 || p.passes > 16 {
		return defaults(), nil
	}

	salt, sum, _ := strings.Cut(rest, "$")
	if p.salt, err = base64.RawStdEncoding.DecodeString(salt); err != nil {
		return defaults(), nil
	}
	if key, err = base64.RawStdEncoding.DecodeString(sum); err != nil {
		return defaults(), nil
	}
	return p, key
}
