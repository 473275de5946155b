package api

import (
	"encoding/json"
)

// Constants of the tus protocol for resumable uploads (https://tus.io/protocols/resumable-upload).
const (
	TusVersion             = "1.0.0"
	TusChunkMedia          = "application/offset+octet-stream"
	StatusChecksumMismatch = 460
)

// FormResult is the outcome of loading a multi-file form, or an upload with split=.
type FormResult struct {
	Files      []FileResult `json:"files"` // in form order
	Loaded     int          `json:"loaded"`
	Held       int          `json:"held"`
	Duplicates int          `json:"duplicates"`
	Failed     int          `json:"failed"`
	NotRead    []string     `json:"not_read,omitempty"` // with split=: documents, and sheets with another header
}

// FileResult is the response that one file of a form would have received on its own.
type FileResult struct {
	Name    string          `json:"filename"`
	Part    *Part           `json:"part,omitempty"` // with split=
	Status  int             `json:"status"`
	Receipt json.RawMessage `json:"receipt,omitempty"`
	Problem *Problem        `json:"problem,omitempty"`
}

// Part is a file of a split upload, or the rows of a file that are dated in one period.
type Part struct {
	Names        []string `json:"names"` // for periods=; several if the sender has joined periods of one file
	Member       string   `json:"member,omitempty"`
	Sheet        string   `json:"sheet,omitempty"`
	Period       string   `json:"period"`
	From         string   `json:"period_from,omitempty"` // name, dates or sender
	DateColumn   string   `json:"date_column,omitempty"`
	DateColumns  []string `json:"date_columns,omitempty"` // the candidates for split_column=
	Records      int64    `json:"records"`
	ExistingRows *int64   `json:"existing_rows,omitempty"` // set if the period has another delivery, live or held
	HeldFiles    int      `json:"held_files,omitempty"`    // that await approval, and that a replacement would reject
	LeftOut      bool     `json:"left_out,omitempty"`
}

// InboxRetry reports how many dead objects of an inbox were requeued.
type InboxRetry struct {
	Retried int `json:"retried"`
}
