package lake

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/assaydb/assay/storage/segment"
	"github.com/parquet-go/parquet-go"
)

// maxCheckpointValues bounds the values in one column of a checkpoint file.
const maxCheckpointValues = 10_000_000

// checkpointColumns are the fields that affect a snapshot. Statistics, the bulk of a checkpoint, are never decoded.
var checkpointColumns = []string{
	"add.path", "add.size", "add.partitionValues", "add.deletionVector", "sidecar.path", "metaData.schemaString",
	"metaData.partitionColumns", "metaData.configuration", "protocol.minReaderVersion", "protocol.readerFeatures",
}

// leaf holds the values of a Parquet leaf column as text, by row. Rows in which it is absent have no entry.
type leaf map[int][]string

// checkpoint holds the leaves below each of checkpointColumns: two for a map, one for a list or a scalar. Going by
// position avoids the inner names of lists and maps, which differ between writers.
type checkpoint map[string][]leaf

// decodeCheckpoint returns the actions in a Parquet checkpoint or sidecar, except removals.
func decodeCheckpoint(ctx context.Context, data []byte) (actions []action, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("invalid Parquet: %v", p)
		}
	}()

	// The segment reader has no nested columns, but unlike the library it checks a footer before allocating for it.
	r := bytes.NewReader(data)
	if _, err := segment.OpenForeign(ctx, r, r.Size(), "checkpoint"); err != nil {
		return nil, err
	}

	file, err := parquet.OpenFile(r, r.Size(), parquet.SkipPageIndex(true), parquet.SkipBloomFilters(true))
	if err != nil {
		return nil, err
	}

	c := checkpoint{}
	for _, name := range checkpointColumns {
		kind, field, _ := strings.Cut(name, ".")
		if group := file.Root().Column(kind); group != nil && group.Column(field) != nil {
			if c[name], err = readLeaves(group.Column(field), file.NumRows()); err != nil {
				return nil, fmt.Errorf("column %s: %w", name, err)
			}
		}
	}
	return c.actions(), nil
}

func readLeaves(column *parquet.Column, rows int64) (leaves []leaf, err error) {
	if column.Leaf() {
		l, err := readLeaf(column, rows)
		return []leaf{l}, err
	}

	for _, child := range column.Columns() {
		more, err := readLeaves(child, rows)
		if err != nil {
			return nil, err
		}
		leaves = append(leaves, more...)
	}
	return leaves, nil
}

func readLeaf(column *parquet.Column, rows int64) (leaf, error) {
	present := column.MaxDefinitionLevel()
	if column.Optional() && column.MaxRepetitionLevel() > 0 {
		present-- // a NULL in a map keeps its position, as ""
	}

	out, row := leaf{}, -1
	err := eachValue(column, func(v parquet.Value) {
		if v.RepetitionLevel() == 0 {
			row++
		}
		if !v.IsNull() {
			out[row] = append(out[row], v.String())
		} else if v.DefinitionLevel() >= present {
			out[row] = append(out[row], "")
		}
	})
	if err == nil && int64(row+1) != rows {
		err = fmt.Errorf("found %d of %d rows", row+1, rows)
	}
	return out, err
}

func eachValue(column *parquet.Column, visit func(parquet.Value)) error {
	pages := column.Pages()
	defer pages.Close()

	sink := parquet.ValueWriterFunc(func(values []parquet.Value) (int, error) {
		for _, v := range values {
			visit(v)
		}
		return len(values), nil
	})
	for total := int64(0); ; {
		page, err := pages.ReadPage()
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		if total += page.NumValues(); total > maxCheckpointValues {
			return fmt.Errorf("more than %d values", maxCheckpointValues)
		}

		_, err = parquet.CopyValues(sink, page.Values())
		parquet.Release(page)
		if err != nil {
			return err
		}
	}
}

func (c checkpoint) actions() (out []action) {
	for row, name := range c.first("add.path") {
		add := &fileAction{Path: name[0], Size: c.number("add.size", row)}
		add.PartitionValues = c.pairs("add.partitionValues", row)
		if c.first("add.deletionVector")[row] != nil {
			add.DeletionVector = &struct{}{}
		}
		out = append(out, action{Add: add})
	}

	for _, name := range c.first("sidecar.path") {
		out = append(out, action{Sidecar: &fileAction{Path: name[0]}})
	}

	for row, text := range c.first("metaData.schemaString") {
		out = append(out, action{MetaData: &deltaMetadata{
			SchemaString:     text[0],
			PartitionColumns: c.first("metaData.partitionColumns")[row],
			Configuration:    c.pairs("metaData.configuration", row),
		}})
	}

	for row := range c.first("protocol.minReaderVersion") {
		out = append(out, action{Protocol: &deltaProtocol{
			MinReaderVersion: c.number("protocol.minReaderVersion", row),
			ReaderFeatures:   c.first("protocol.readerFeatures")[row],
		}})
	}
	return out
}

func (c checkpoint) first(name string) leaf {
	if len(c[name]) == 0 {
		return nil
	}
	return c[name][0]
}

// number returns an integer field, or 0 if it is absent.
func (c checkpoint) number(name string, row int) int64 {
	n, _ := strconv.ParseInt(strings.Join(c.first(name)[row], ""), 10, 64)
	return n
}

func (c checkpoint) pairs(name string, row int) map[string]string {
	out := map[string]string{}
	for i, key := range c.first(name)[row] {
		out[key] = c[name][1][row][i]
	}
	return out
}
