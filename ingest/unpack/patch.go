package unpack

import (
	"bufio"
	"bytes"
	"errors"
	"io"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/csvscan"
)

// patcher copies a file, and replaces cells on the way.
type patcher struct {
	from   *bufio.Reader
	to     *bufio.Writer
	offset int64 // of the next byte of from
	cell   []byte
}

// errMoved reports a cell that a repair of its record has separated from its place in the file.
var errMoved = errors.New("the cell is not at its offset")

// respell rewrites the numbers and dates of a record, whose offset counts from base.
func (p *patcher) respell(ch *csvscan.Chunk, r *csvscan.Record, base int64, spellings []convert.Spelling) error {
	row := ch.Row(r)
	for i, f := range row[:min(len(row), len(spellings))] {
		var ok bool
		if p.cell, ok = spellings[i].Respell(p.cell[:0], ch.Bytes(f)); !ok || bytes.Equal(p.cell, ch.Bytes(f)) {
			continue
		}
		if f.Start > r.End { // the cell was merged or split off, so it has no place in the text
			return errMoved
		}
		if err := p.replace(base+r.Offset+int64(f.Start)-int64(r.Start), ch.Bytes(f)); err != nil {
			return err
		}
	}
	return nil
}

func (p *patcher) replace(offset int64, old []byte) error {
	if _, err := io.CopyN(p.to, p.from, offset-p.offset); err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	if found, _ := p.from.Peek(len(old)); offset < p.offset || !bytes.Equal(found, old) {
		return errMoved
	}

	p.offset = offset + int64(len(old))
	if _, err := p.from.Discard(len(old)); err != nil {
		return err
	}
	_, err := p.to.Write(p.cell)
	return err
}

func (p *patcher) finish() error {
	if _, err := io.Copy(p.to, p.from); err != nil {
		return err
	}
	return p.to.Flush()
}
