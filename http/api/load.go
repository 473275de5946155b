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

// FormResult is the outcome of loading a multi-file form.
type FormResult struct {
	Files      []FileResult `json:"files"` // in form order
	Loaded     int          `json:"loaded"`
	Duplicates int          `json:"duplicates"`
	Failed     int          `json:"failed"`
}

// FileResult is the response that one file of a form would have received on its own.
type FileResult struct {
	Name    string          `json:"filename"`
	Status  int             `json:"status"`
	Receipt json.RawMessage `json:"receipt,omitempty"`
	Problem *Problem        `json:"problem,omitempty"`
}

// InboxRetry reports how many dead objects of an inbox were requeued.
type InboxRetry struct {
	Retried int `json:"retried"`
}
