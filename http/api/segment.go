package api

import (
	"github.com/assaydb/assay/storage/schema"
)

// Partition summarizes the live segments of one partition.
type Partition struct {
	Path     string            `json:"path"`
	Values   map[string]string `json:"values"`
	Rows     int64             `json:"rows"`
	Bytes    int64             `json:"bytes"`
	Segments int64             `json:"segments"`
}

// Segment is a live segment.
type Segment struct {
	ID        schema.ID     `json:"id"`
	Delivery  schema.ID     `json:"delivery_id"`
	Partition string        `json:"partition"`
	Rows      int64         `json:"rows"`
	Bytes     int64         `json:"bytes"`
	SHA256    schema.Digest `json:"sha256"` // for an attached file, covers only the footer
	Added     uint64        `json:"added_index"`
	Parts     []SegmentPart `json:"parts"`
	Location  string        `json:"location,omitempty"` // set for an attached file
	Cold      bool          `json:"cold,omitempty"`     // it lives in the mirror alone
}

// SegmentPart is one delivery's rows within a segment.
type SegmentPart struct {
	Delivery schema.ID `json:"delivery_id"`
	Source   string    `json:"source"`
	Period   string    `json:"period"`
	Rows     int64     `json:"rows"`
	Live     bool      `json:"live"`
}
