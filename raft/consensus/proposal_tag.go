package consensus

import (
	"crypto/rand"

	"github.com/assaydb/assay/storage/wire"
)

// proposalTag lets the proposing node recognize its entry when applying it. It is stored in the entry's extensions.
//
// The tag also fences the entry to one term, which makes retries safe. Suppose a follower forwards a command tagged
// with term 7 and gets no response. Once it has applied any entry of term 8 without seeing its tag, the command cannot
// take effect: if it is logged later, every node ignores it. The follower then retries with term 8.
type proposalTag struct {
	id   tagID
	term uint64
}

type tagID [16]byte

const (
	tagVersion = 1
	tagBytes   = 1 + len(tagID{}) + 8
)

func newTag(term uint64) proposalTag {
	t := proposalTag{term: term}
	_, _ = rand.Read(t.id[:])
	return t
}

func (t *proposalTag) wire(w *wire.Codec) {
	w.Version(tagVersion)
	w.Raw(t.id[:])
	wire.Fixed64(w, &t.term)
}

func (t proposalTag) append(b []byte) []byte {
	w := wire.NewWriter(b)
	t.wire(w)
	return w.Output()
}

// readTag decodes a tag. Entries of a standalone node have none.
func readTag(b []byte) (t proposalTag, ok bool) {
	if len(b) != tagBytes {
		return t, false
	}

	r := wire.NewReader(b)
	t.wire(r)
	return t, r.Err() == nil
}
