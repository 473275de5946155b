package loop_test

import (
	"context"
	"errors"
	"io/fs"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/loop"
)

func TestFailureLastsUntilSuccessOrHandover(t *testing.T) {
	denied := errs.New(errs.Denied, "denied", "access denied")
	ended, cancel := context.WithCancel(t.Context())
	cancel()

	for name, end := range map[string]func(*loop.Failures){
		"success": func(f *loop.Failures) { f.Report(t.Context(), loop.Backup, nil) },
		"stopped": func(f *loop.Failures) { f.Report(ended, loop.Backup, denied) },
		"removed": func(f *loop.Failures) { f.Retain(loop.Backup, func(string) bool { return false }) },
	} {
		f := &loop.Failures{}
		f.Report(t.Context(), loop.Backup, denied)
		f.ReportItem(t.Context(), loop.Backup, "another", nil)
		if got := f.List(true); len(got) != 1 || got[0].Reason != "access denied" {
			t.Errorf("work that never succeeded: %v", got)
		}
		if got := f.List(false); got != nil {
			t.Errorf("a follower lists the leader's work: %v", got)
		}

		end(f)
		if got := f.List(true); got != nil {
			t.Errorf("%s: %v", name, got)
		}
	}
}

func TestTransientErrorCountsOnceItPersists(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, noLeader := &loop.Failures{}, errs.New(errs.Unavailable, "no-leader", "no leader")
		for range 5 {
			f.Report(t.Context(), loop.Usage, noLeader)
			loop.Sleep(t.Context(), time.Second)
		}
		loop.Sleep(t.Context(), time.Hour)
		if got := f.List(true); got != nil {
			t.Errorf("after an election: %v", got)
		}

		f.Report(t.Context(), loop.Usage, noLeader)
		if got := f.List(true); len(got) != 1 || got[0].Attempts != 6 {
			t.Errorf("after an hour: %v", got)
		}
	})
}

func TestReasonHoldsNoValueOrSecret(t *testing.T) {
	for _, c := range []struct {
		work loop.Work
		err  error
		want string
	}{
		{loop.Backup, errors.New(`put "https://key:se/cret@host/b?sig=x": 403`), `put "https://host/b": 403`},
		{loop.Backup, errors.Join(errors.New("first"), errors.New("second")), "first"},
		{loop.Erasure, errs.New(errs.Meaning, "bad-cast", "P123 is no number"), "bad-cast"},
		{loop.Erasure, errors.New("P123"), "internal"},
		{loop.Inbox, &fs.PathError{Op: "open", Path: "P123.csv", Err: syscall.EACCES}, "permission denied"},
	} {
		f := &loop.Failures{}
		f.Report(t.Context(), c.work, c.err)
		if got := f.List(true)[0].Reason; got != c.want {
			t.Errorf("%v: %q, want %q", c.err, got, c.want)
		}
	}
}
