package audit

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/object"
)

// Report is the result of Verify.
type Report struct {
	Entries  int64    // found intact
	Dropped  int64    // discarded for lack of a mirror
	Heads    []string // the last entry of each node, as NODE:SEQ:HASH
	Problems []string
}

// Verify checks every chain. Whoever controls both the catalog and the mirror could compute a new one; that is found
// by passing the Heads of an earlier report, which must still be part of the log.
func (l *Log) Verify(ctx context.Context, earlier []string) (*Report, error) {
	anchors, err := parseHeads(earlier)
	if err != nil {
		return nil, err
	}
	mirrored, err := l.lastMirrored(ctx) // before the view, which must not be older
	if err != nil {
		return nil, err
	}
	view, err := l.View(ctx)
	if err != nil {
		return nil, err
	}

	r := &Report{Heads: []string{}, Problems: []string{}}
	_, r.Dropped = view.Count()
	unread := map[string]int64{} // the last entry of each node that the walk did not reach
	for _, c := range view.chains {
		head, _ := c.head()
		r.Heads = append(r.Heads, fmt.Sprintf("%s:%d:%s", c.node, head.Seq, head.Hash))
		if mirrored[c.node] <= head.Seq {
			delete(mirrored, c.node)
		}

		unread[c.node] = head.Seq
		err := l.walk(ctx, c, time.Time{}, func(e *Entry) error {
			r.Entries++
			unread[c.node] = e.Seq - 1
			delete(anchors, anchor{e.Node, e.Seq, e.Hash})
			return ctx.Err()
		})
		if e := errs.As(err); e != nil && e.Code == codeBroken {
			r.Problems = append(r.Problems, e.Detail+"; earlier entries were not checked")
		} else if err != nil {
			return nil, err
		}
	}

	for node, seq := range mirrored {
		r.addProblem(node, "truncated or restored from a backup: the mirror has entries up to %d", seq)
	}
	for a := range anchors {
		if a.seq <= unread[a.node] {
			r.addProblem(a.node, "entry %d cannot be checked: the entries up to %d are discarded or unreadable",
				a.seq, unread[a.node])
		} else {
			r.addProblem(a.node, "truncated or rewritten: there is no entry %d with the given hash", a.seq)
		}
	}
	slices.Sort(r.Problems)
	return r, nil
}

func (r *Report) addProblem(node, format string, args ...any) {
	r.Problems = append(r.Problems, errBroken(node, format, args...).Detail)
}

// anchor is an entry that is known to have existed.
type anchor struct {
	node string
	seq  int64
	hash string
}

func parseHeads(heads []string) (map[anchor]bool, error) {
	anchors := map[anchor]bool{}
	for _, head := range heads {
		node, rest, _ := strings.Cut(head, ":")
		number, hash, _ := strings.Cut(rest, ":")
		seq, err := strconv.ParseInt(number, 10, 64)
		if err != nil || len(hash) != len(hashOf("")) {
			return nil, errs.New(errs.Invalid, "bad-parameter", "%q is not of the form NODE:SEQ:HASH", head).
				WithHint("pass a head that assay audit verify printed earlier")
		}
		anchors[anchor{node, seq, hash}] = true
	}
	return anchors, nil
}

// lastMirrored returns the number of each node's last entry in the mirror's files.
func (l *Log) lastMirrored(ctx context.Context) (map[string]int64, error) {
	last := map[string]int64{}
	if l == nil || l.cfg.Mirror == nil {
		return last, nil
	}
	return last, object.Each(ctx, l.cfg.Mirror, filePrefix, func(file object.Info) error {
		node, name, _ := strings.Cut(strings.TrimPrefix(file.Key, filePrefix), "/")
		number, _, _ := strings.Cut(name, "-")
		if seq, err := strconv.ParseInt(number, 10, 64); err == nil {
			last[node] = max(last[node], seq)
		}
		return nil
	})
}
