package inbox

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"io"
	"regexp"
	"slices"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/object"
)

// A transfer that broke off leaves a file that is as quiet as a whole one. Only the sender's checksum tells them apart.

const (
	checksumSuffix   = ".sha256"
	maxChecksumBytes = 4 << 10
)

var hexDigest = regexp.MustCompile(`\b[0-9a-fA-F]{64}\b`)

// pairWithChecksums returns the objects that have a checksum, and those that wait for one. The version of a pair covers
// both, so correcting either starts another attempt.
func (w *Watch) pairWithChecksums(
	found []object.Info, checksums map[string]object.Info,
) (paired []object.Info, waiting []Object) {
	for _, i := range found {
		sum, sent := checksums[i.Key]
		switch o, _ := w.progress.get(i.Key); {
		case o.State == Loaded && o.matches(i): // perhaps before checksums were demanded
		case o.State == Loaded && !sent && o.Bytes == i.Bytes && !i.Modified.After(o.Modified): // it was tidied away
		case !sent:
			waiting = append(waiting, newObject(i, Waiting))
		default:
			if sum.Modified.After(i.Modified) {
				i.Modified = sum.Modified
			}
			i.ETag = bareETag(i.ETag) + bareETag(sum.ETag)
			paired = append(paired, i)
		}
	}
	slices.SortFunc(waiting, byKey)
	return paired, waiting
}

// verified returns a body that fails at its end unless it is the version that the sender meant.
func (w *Watch) verified(ctx context.Context, o *Object, body io.Reader) (io.Reader, error) {
	if !w.spec.Checksums {
		return &verifyingReader{r: body, verify: func() error { return w.checkUnchanged(ctx, o) }}, nil
	}

	want, err := w.readChecksum(ctx, o.Key+checksumSuffix)
	sum := sha256.New()
	return &verifyingReader{r: io.TeeReader(body, sum), verify: func() error {
		if bytes.Equal(sum.Sum(nil), want) {
			return nil
		}
		return errs.New(errs.Conflict, codeChanged, "the file does not match its checksum, so it may be incomplete").
			WithHint("have the file and its %s sent again", checksumSuffix)
	}}, err
}

// readChecksum accepts what sha256sum, shasum, certutil and Get-FileHash print. PowerShell may write it in UTF-16.
func (w *Watch) readChecksum(ctx context.Context, key string) ([]byte, error) {
	file, err := w.store.Get(ctx, key)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	text, err := io.ReadAll(io.LimitReader(file, maxChecksumBytes))
	if err != nil {
		return nil, err
	}

	digests := hexDigest.FindAll(bytes.ReplaceAll(text, []byte{0}, nil), 2)
	if len(digests) != 1 {
		return nil, errs.New(errs.Meaning, "bad-checksum", "%q must hold exactly one SHA-256", key).
			WithHint("write it with sha256sum FILE > FILE%s", checksumSuffix)
	}
	return hex.DecodeString(string(digests[0]))
}
