package audit

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/storedjson"
)

const (
	recordKind = catalog.AuditKind
	filePrefix = "audit/"
)

// position is a point in a chain, just after an entry. The zero value is the start.
type position struct {
	Seq     int64  `json:"seq"`
	Hash    string `json:"hash"`
	Bytes   int64  `json:"bytes"`             // of all lines so far
	Dropped int64  `json:"dropped,omitempty"` // in the sealed position: the entries up to this one were discarded

	Latest   time.Time `json:"latest,omitzero"` // no entry so far is later
	Commands uint64    `json:"commands"`        // that wrote the record; see groupcommit.Batch

	SpanBytes int64 `json:"span_bytes,omitempty"` // at the head: of the open span, to which the next entries may refer
}

// chain is the part of one node's log that a catalog snapshot holds.
type chain struct {
	node    string
	records catalog.Records
}

func chainOf(snap *catalog.Snapshot, node string) chain {
	return chain{node, snap.Records(recordKind)}
}

// chainsOf returns the chains of which any record exists, ordered by node.
func chainsOf(snap *catalog.Snapshot) (chains []chain) {
	var nodes []string
	for name := range snap.Records(recordKind).Prefix("") {
		_, rest, _ := strings.Cut(name, "/")
		if node, _, _ := strings.Cut(rest, "/"); !slices.Contains(nodes, node) {
			nodes = append(nodes, node)
		}
	}

	slices.Sort(nodes)
	for _, node := range nodes {
		chains = append(chains, chainOf(snap, node))
	}
	return chains
}

func (c chain) head() (position, catalog.Record)   { return c.position("head/") }
func (c chain) sealed() (position, catalog.Record) { return c.position("sealed/") }

func (c chain) position(prefix string) (p position, stored catalog.Record) {
	body, _ := c.records.Get(prefix + c.node)
	if storedjson.Decode(body, &p, "a position") != nil {
		p = position{} // logging must go on, and readers report the break in the chain
	}
	return p, record(prefix+c.node, body)
}

// unsealedBytes returns the size of the entries in the catalog.
func (c chain) unsealedBytes() int64 {
	head, _ := c.head()
	sealed, _ := c.sealed()
	return head.Bytes - sealed.Bytes
}

func (c chain) entryPrefix() string { return "entries/" + c.node + "/" }

func (c chain) fileKey(end position) string {
	return fmt.Sprintf("%s%s/%016d-%.16s.ndjson.gz", filePrefix, c.node, end.Seq, end.Hash)
}

func record(name, body string) catalog.Record {
	return catalog.Record{Kind: recordKind, Name: name, Body: body}
}

// DataVersion is the catalog index without the commands of the audit log. Caches need it, because every query advances
// the index.
func DataVersion(snap *catalog.Snapshot) uint64 {
	version := snap.Index()
	for name := range snap.Records(recordKind).Prefix("head/") {
		c := chainOf(snap, strings.TrimPrefix(name, "head/"))
		head, _ := c.head()
		sealed, _ := c.sealed()
		version -= head.Commands + sealed.Commands
	}
	return version
}
