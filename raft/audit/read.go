package audit

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/object"
)

const (
	maxFileBytes = 16 << 20 // more than a sealed file holds
	codeBroken   = "audit-broken"
)

// View is the log of all nodes at one moment.
type View struct {
	log    *Log
	chains []chain
}

// View returns all committed entries, after writing those that wait on this node.
func (l *Log) View(ctx context.Context) (*View, error) {
	if !l.Active() {
		return &View{}, nil
	}
	if err := l.await(ctx, l.queue.last()); err != nil {
		return nil, err
	}
	if err := l.cfg.Catalog.Barrier(ctx); err != nil {
		return nil, err
	}
	if err := l.reconcile(ctx); err != nil {
		return nil, err
	}
	return &View{l, chainsOf(l.cfg.Catalog.Snapshot())}, nil
}

// Count returns how many entries there are, and how many more were discarded for lack of a mirror.
func (v *View) Count() (kept, dropped int64) {
	for _, c := range v.chains {
		head, _ := c.head()
		sealed, _ := c.sealed()
		kept, dropped = kept+head.Seq-sealed.Dropped, dropped+sealed.Dropped
	}
	return kept, dropped
}

// ErrSkipNode is returned by the function of Each to skip the earlier entries of that node.
var ErrSkipNode = errors.New("skip this node's earlier entries")

// Each calls fn for each node's entries, newest first, and fails where a chain is broken. It reads a bounded number of
// files ahead, and skips the files whose entries are all older than since.
func (v *View) Each(ctx context.Context, since time.Time, fn func(*Entry) error) error {
	for _, c := range v.chains {
		if err := v.log.walk(ctx, c, since, fn); err != nil && !errors.Is(err, ErrSkipNode) {
			return err
		}
	}
	return nil
}

func (l *Log) walk(ctx context.Context, c chain, since time.Time, fn func(*Entry) error) error {
	head, _ := c.head()
	w := walker{node: c.node, next: head, visit: fn, held: heldEntries{lacking: map[string][]*Read{}}}
	for _, s := range slices.Backward(slices.Collect(c.spans)) {
		if err := w.read(decodeSpans(s.lines()), "the catalog"); err != nil {
			return err
		}
	}

	sealed, _ := c.sealed()
	if w.next.Seq != sealed.Seq || w.next.Hash != sealed.Hash {
		return errBroken(c.node, "entry %d is missing from the catalog", max(w.next.Seq, sealed.Seq))
	}

	files := l.newFileReader(ctx, c.node)
	defer files.close()
	for w.next.Seq > sealed.Dropped {
		if w.next.Latest.Before(since) && len(w.held.entries) == 0 {
			break
		}
		key := c.fileKey(w.next)
		lines, err := files.read(key)
		if err != nil {
			return err
		}
		if err := w.read(lines, key); err != nil {
			return err
		}
	}
	return w.visitAll(w.held.release())
}

// walker checks a chain from its end.
type walker struct {
	node  string
	next  position // of the entry that it expects
	visit func(*Entry) error
	held  heldEntries
}

func (w *walker) visitAll(entries []*Entry) error {
	for _, e := range entries {
		if err := w.visit(e); err != nil {
			return err
		}
	}
	return nil
}

func (w *walker) read(lines []decodedLine, place string) error {
	for i := range slices.Backward(lines) {
		e, intact := &lines[i].Entry, lines[i].intact
		switch {
		case intact && e.Seq != w.next.Seq:
			return errBroken(w.node, "entry %d was removed or moved: %s has entry %d in its place",
				w.next.Seq, place, e.Seq)
		case !intact || e.Hash != w.next.Hash || e.Node != w.node:
			return errBroken(w.node, "entry %d in %s was changed", w.next.Seq, place)
		}

		w.next = position{Seq: e.Seq - 1, Hash: e.Prev, Latest: e.Time}
		if e.Latest.After(e.Time) {
			w.next.Latest = e.Latest
		}
		if err := w.visitAll(w.held.add(e)); err != nil {
			return err
		}
	}
	return nil
}

func (l *Log) fetchFile(ctx context.Context, node, key string) ([]byte, error) {
	for _, store := range []object.Store{l.cfg.Restored, l.cfg.Mirror} {
		if store == nil {
			continue
		}
		packed, err := download(ctx, store, key)
		if errs.Is(err, errs.NotFound) {
			continue
		} else if err != nil {
			return nil, fmt.Errorf("read the audit log from the mirror: %w", err)
		}
		return packed, nil
	}
	return nil, errBroken(node, "entries were removed: the mirror has no %s", key)
}

func unpackFile(node, key string, packed []byte) (string, error) {
	var lines strings.Builder
	r, err := gzip.NewReader(bytes.NewReader(packed))
	if err == nil {
		_, err = io.Copy(&lines, io.LimitReader(r, maxFileBytes))
	}
	if err != nil || lines.Len() == 0 {
		return "", errBroken(node, "%s is damaged or truncated", key)
	}
	return lines.String(), nil
}

func download(ctx context.Context, store object.Store, key string) ([]byte, error) {
	r, err := store.Get(ctx, key)
	if err != nil {
		return nil, err
	}
	defer r.Close()
	return io.ReadAll(io.LimitReader(r, maxFileBytes))
}

func errBroken(node, format string, args ...any) *errs.Error {
	return errs.New(errs.Corrupt, codeBroken, "audit log of %s: %s", node, fmt.Sprintf(format, args...)).
		WithHint("run assay audit verify; WHERE logged_at >= ... skips older files")
}
