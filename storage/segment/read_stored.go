package segment

import (
	"context"
	"fmt"

	"github.com/zeebo/xxh3"
)

// StoredChunk is one column of one row group in its stored form, with its bloom filter and entry counts. A Writer can
// take it once.
type StoredChunk struct {
	encodedColumn
	pages []byte
}

// ReadChunk reads the chunk of the column with an ID, and verifies its checksums without decoding it.
func (f *File) ReadChunk(ctx context.Context, group int, id uint32) (*StoredChunk, error) {
	column, g := f.Column(id), &f.index.groups[group]
	c := *g.chunks[column]
	out := &StoredChunk{
		encodedColumn: encodedColumn{chunk: &c, bloomHeader: int(c.bloom.header)},
		pages:         make([]byte, c.Bytes),
	}

	view := f.ReadAhead(ctx)
	defer view.Stop()
	read := func(into *[]byte, offset int64, size uint32, checksum uint64) error {
		if size == 0 {
			return nil
		}
		*into = make([]byte, size)
		if err := readAt(view.r, *into, offset); err != nil {
			return err
		}
		return checkStored(*into, offset, checksum)
	}
	err := guard(f.location(group, column), func() (err error) {
		if c.pages, err = c.decodePages(nil, f.index.columns[column].Type, g.rows, f.index.pageRows); err != nil {
			return err
		}
		if err := readAt(view.r, out.pages, c.Offset); err != nil {
			return err
		}
		if err := c.checkPages(out.pages); err != nil {
			return err
		}
		if err := read(&out.bloom, c.bloom.offset, c.bloom.size, c.bloom.checksum); err != nil {
			return err
		}
		return read(&out.counts, c.counts.offset, c.counts.size, c.counts.checksum)
	})

	c.relocate(-c.Offset) // as an encoder leaves it
	c.bloom, c.counts = bloomRef{}, countsRef{}
	return out, err
}

func (c *chunk) checkPages(stored []byte) error {
	for _, p := range append([]page{c.dict}, c.pages...) {
		if p.size == 0 { // there is no dictionary
			continue
		}
		if err := checkStored(stored[p.offset-c.Offset:][:p.size], p.offset, p.checksum); err != nil {
			return err
		}
	}
	return nil
}

func checkStored(stored []byte, offset int64, checksum uint64) error {
	if xxh3.Hash(stored) != checksum {
		return fmt.Errorf("the bytes at offset %d do not match their checksum", offset)
	}
	return nil
}

// StoredFilter is a filter of subjects in its stored form.
type StoredFilter struct {
	ref    subjectsRef
	blocks []byte
}

// ReadStoredFilter reads the whole filter of subjects, which the file must have.
func (f *File) ReadStoredFilter(ctx context.Context) (*StoredFilter, error) {
	blocks, err := f.readFilterBlocks(ctx, 0, f.index.subjects.blocks-1)
	return &StoredFilter{f.index.subjects, blocks}, err
}
