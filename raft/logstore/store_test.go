package logstore

import (
	"path/filepath"
	"testing"

	"github.com/hashicorp/raft"
)

// TestDeleteEverything deletes a multi-page log at once, as a follower does when it installs a snapshot.
func TestDeleteEverything(t *testing.T) {
	path := filepath.Join(t.TempDir(), "raft.db")
	s, err := Open(path)
	if err != nil {
		t.Fatal(err)
	}

	store := func(from, to uint64) {
		t.Helper()
		var logs []*raft.Log
		for i := from; i <= to; i++ {
			logs = append(logs, &raft.Log{Index: i, Term: 1, Data: make([]byte, 100)})
		}
		if err := s.StoreLogs(logs); err != nil {
			t.Fatal(err)
		}
	}
	check := func(first, last uint64) {
		t.Helper()
		f, err1 := s.FirstIndex()
		l, err2 := s.LastIndex()
		if err1 != nil || err2 != nil || f != first || l != last {
			t.Fatalf("entries %d to %d, %v, %v; want %d to %d", f, l, err1, err2, first, last)
		}
	}
	store(1, 500)
	if err := s.DeleteRange(1, 500); err != nil {
		t.Fatal(err)
	}

	check(0, 0)
	store(801, 1300)
	store(1001, 1002) // truncates everything after it
	check(801, 1002)
	if err := s.DeleteRange(801, 950); err != nil {
		t.Fatal(err)
	}

	check(951, 1002)
	if s.DeleteRange(960, 970) == nil || s.StoreLogs([]*raft.Log{{Index: 1004}}) == nil {
		t.Fatal("a gap was made")
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if s, err = Open(path); err != nil {
		t.Fatal(err)
	}

	check(951, 1002)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
}
