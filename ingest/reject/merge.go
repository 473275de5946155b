package reject

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/klauspost/compress/zstd"
)

// Merge adds another node's rejects of the same upload, as if they had been logged here in file order. file must stay
// open until CopyTo returns.
func (l *Log) Merge(s *Summary, file io.ReadSeeker) {
	if s.Count == 0 {
		return
	}
	l.Count += s.Count
	l.Bytes += s.Bytes
	l.Lines += s.Lines
	l.merge(s.Kinds, s.More)

	l.First = slices.Concat(l.First, s.First)
	slices.SortStableFunc(l.First, func(a, b Record) int { return cmp.Compare(a.ByteOffset, b.ByteOffset) })
	l.First = l.First[:min(len(l.First), MaxFirst)]
	l.remote = append(l.remote, &cursor{file: file, from: s.First[0].ByteOffset})
}

// merge adds problems from other records of the same file, keeping the list ordered by first line.
func (p *Problems) merge(list []Problem, more int64) {
	p.More += more
	for _, o := range list {
		i := slices.IndexFunc(p.Kinds, func(q Problem) bool { return q.Column == o.Column && q.Reason == o.Reason })
		if i < 0 {
			p.Kinds = append(p.Kinds, o)
			continue
		}
		q := &p.Kinds[i]
		q.Count += o.Count
		q.Lines = append(slices.Clone(q.Lines), o.Lines...)
		slices.Sort(q.Lines)
		q.Lines = q.Lines[:min(len(q.Lines), MaxProblemLines)]
	}

	slices.SortStableFunc(p.Kinds, func(a, b Problem) int { return cmp.Compare(a.Lines[0], b.Lines[0]) })
	for len(p.Kinds) > MaxProblems {
		p.More += p.Kinds[len(p.Kinds)-1].Count
		p.Kinds = p.Kinds[:len(p.Kinds)-1]
	}
	p.index = nil // Add is not called after a merge
}

// cursor iterates over one rejects file during a merge.
type cursor struct {
	from  int64 // byte offset of its first reject
	file  io.ReadSeeker
	lines *Reader
	line  []byte
	at    int64
}

// next advances to the next line and reports false at the end.
func (r *cursor) next() (bool, error) {
	line, err := r.lines.r.ReadBytes('\n')
	if errors.Is(err, io.EOF) && len(line) == 0 {
		r.lines.Close()
		return false, nil
	}
	if err != nil {
		return false, err
	}

	var place struct {
		ByteOffset int64 `json:"byte_offset"`
	}
	if err := json.Unmarshal(line, &place); err != nil {
		return false, err
	}
	r.line, r.at = line, place.ByteOffset
	return true, nil
}

func (r *cursor) open() (err error) {
	if _, err := r.file.Seek(0, io.SeekStart); err != nil {
		return err
	}
	if r.lines, err = NewReader(io.NopCloser(r.file)); err != nil {
		return err
	}
	_, err = r.next()
	return err
}

// mergeTo merges the local and remote rejects into one file in upload order. A file is opened only when its first
// reject is due, so few are open at once.
func (l *Log) mergeTo(w io.Writer) error {
	var closed, open []*cursor
	if l.file != nil {
		if err := errors.Join(l.z.Close(), l.buf.Flush()); err != nil {
			return err
		}
		closed = append(closed, &cursor{file: l.file})
	}

	closed = append(closed, l.remote...)
	slices.SortFunc(closed, func(a, b *cursor) int { return cmp.Compare(a.from, b.from) })
	defer func() {
		for _, r := range open {
			r.lines.Close()
		}
	}()

	z, err := newFileWriter(w)
	if err != nil {
		return err
	}

	for len(closed)+len(open) > 0 {
		least := 0
		for i, r := range open {
			if r.at < open[least].at {
				least = i
			}
		}

		if len(closed) > 0 && (len(open) == 0 || closed[0].from <= open[least].at) {
			r := closed[0]
			closed = closed[1:]
			if err := r.open(); err != nil {
				return fmt.Errorf("merge rejects: %w", err)
			}
			open = append(open, r)
			continue
		}

		r := open[least]
		if _, err := z.Write(r.line); err != nil {
			return err
		}

		more, err := r.next()
		if err != nil {
			return fmt.Errorf("merge rejects: %w", err)
		}
		if !more {
			open = slices.Delete(open, least, least+1)
		}
	}
	return z.Close()
}

// newFileWriter starts a rejects file.
func newFileWriter(w io.Writer) (*zstd.Encoder, error) {
	z, err := zstd.NewWriter(w, zstd.WithEncoderConcurrency(1), zstd.WithLowerEncoderMem(true),
		zstd.WithWindowSize(256<<10))
	if err != nil {
		return nil, err
	}
	_, err = z.Write([]byte(versionLine + "\n"))
	return z, err
}
