package ingest_test

import (
	"strings"
	"testing"
)

func TestControlBytesAreBinary(t *testing.T) {
	r := newRig(t, 0)
	r.createResults(false)
	for _, file := range []string{"\x00\x01\x02", "\x01\x02\x03\n"} {
		if _, err := r.load("labs", file); err == nil || !strings.Contains(err.Error(), "binary data") {
			t.Errorf("%q: %v", file, err)
		}
	}
}
