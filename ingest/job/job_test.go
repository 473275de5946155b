package job_test

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/assaydb/assay/ingest/job"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func open(t *testing.T, dir string, change ...func(*job.Config)) *job.Registry {
	t.Helper()
	cfg := job.Config{Dir: dir}
	for _, f := range change {
		f(&cfg)
	}
	reg, err := job.Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { reg.Close() })
	return reg
}

// last follows a job to its end.
func last(t *testing.T, reg *job.Registry, id schema.ID) job.Job {
	t.Helper()
	w, err := reg.Watch(id, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()

	for {
		if _, err := w.Next(t.Context()); errors.Is(err, io.EOF) {
			j, err := reg.Get(id)
			if err != nil {
				t.Fatal(err)
			}
			return j
		} else if err != nil {
			t.Fatal(err)
		}
	}
}

func TestOutcomes(t *testing.T) {
	dir := t.TempDir()
	reg := open(t, dir)
	refused := errs.New(errs.Conflict, "superseded", "it was superseded").WithHint("use force")
	cases := []struct {
		name  string
		do    job.Work
		state job.State
		code  string
	}{
		{
			"good", func(context.Context, *job.Reporter) (any, error) { return map[string]int{"rows": 7}, nil },
			job.Succeeded, "",
		},
		{
			"refused", func(context.Context, *job.Reporter) (any, error) { return nil, refused },
			job.Failed, "superseded",
		},
		{
			"broken", func(context.Context, *job.Reporter) (any, error) { return nil, errors.New("secret value 42") },
			job.Failed, "internal",
		},
		{
			"buggy", func(context.Context, *job.Reporter) (any, error) { panic("secret value 42") },
			job.Failed, "internal",
		},
	}
	for _, c := range cases {
		j, err := reg.Start(job.Spec{Kind: c.name, Subject: map[string]string{"table": "t"}}, c.do)
		if err != nil {
			t.Fatal(err)
		}

		check := func(j job.Job) {
			t.Helper()
			code := ""
			if j.Failure != nil {
				code = j.Failure.Code
			}
			if j.State != c.state || code != c.code || j.Ended == nil || j.Subject["table"] != "t" {
				t.Errorf("%s: %+v", c.name, j)
			}
		}
		check(last(t, reg, j.ID))
		again := open(t, dir)
		again.FailInterrupted()
		stored, err := again.Get(j.ID)
		if err != nil {
			t.Fatal(err)
		}

		check(stored)
		if c.name == "good" && string(stored.Result) != `{"rows":7}` {
			t.Errorf("result %s", stored.Result)
		}
	}
}

// crash copies the records as a kill would leave them.
func crash(t *testing.T, dir string) string {
	t.Helper()
	to := t.TempDir()
	if err := os.CopyFS(to, os.DirFS(dir)); err != nil {
		t.Fatal(err)
	}
	return to
}

func TestCrash(t *testing.T) {
	dir := t.TempDir()
	reg := open(t, dir)
	hang := func(ctx context.Context, r *job.Reporter) (any, error) {
		r.Report(job.Progress{Phase: "convert", Bytes: 9})
		<-ctx.Done()
		return nil, ctx.Err()
	}
	stored, err := reg.Start(job.Spec{Kind: "load", Resumable: true}, hang)
	if err != nil {
		t.Fatal(err)
	}

	lost, err := reg.Start(job.Spec{Kind: "verify", Exclusive: true}, hang)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := reg.Start(job.Spec{Kind: "verify", Exclusive: true}, hang); !errs.Is(err, errs.Conflict) {
		t.Errorf("a second exclusive job: %v", err)
	}

	unwanted, err := reg.Start(job.Spec{Kind: "load", Resumable: true},
		func(ctx context.Context, r *job.Reporter) (any, error) {
			<-ctx.Done()
			<-t.Context().Done() // does not finish before the crash
			return nil, ctx.Err()
		})
	if err != nil {
		t.Fatal(err)
	}
	if j, err := reg.Cancel(unwanted.ID); err != nil || !j.CancelRequested {
		t.Fatalf("cancel: %+v, %v", j, err)
	}

	reg = open(t, crash(t, dir))
	for _, j := range []job.Job{stored, unwanted} {
		if _, err := reg.Resume(j.ID, func(ctx context.Context, _ *job.Reporter) (any, error) {
			return "done", ctx.Err()
		}); err != nil {
			t.Fatal(err)
		}
	}

	reg.FailInterrupted()
	for id, want := range map[schema.ID]job.State{
		stored.ID: job.Succeeded, unwanted.ID: job.Canceled, lost.ID: job.Failed,
	} {
		if j := last(t, reg, id); j.State != want {
			t.Errorf("%s is %s, want %s: %+v", j.Kind, j.State, want, j)
		}
	}

	if j, _ := reg.Get(lost.ID); j.Failure.Code != "job-interrupted" {
		t.Errorf("the lost job: %+v", j.Failure)
	}
	if j, _ := reg.Get(stored.ID); j.Runs != 2 {
		t.Errorf("the resumed job ran %d times", j.Runs)
	}
}

// On shutdown, resumable jobs stay RUNNING on disk and the others are CANCELED.
func TestStop(t *testing.T) {
	dir := t.TempDir()
	reg := open(t, dir)
	hang := func(ctx context.Context, _ *job.Reporter) (any, error) { <-ctx.Done(); return nil, ctx.Err() }
	stored, err := reg.Start(job.Spec{Kind: "load", Resumable: true}, hang)
	if err != nil {
		t.Fatal(err)
	}

	ended, err := reg.Start(job.Spec{Kind: "repair"}, hang)
	if err != nil {
		t.Fatal(err)
	}

	reg.Close()
	if _, err := reg.Start(job.Spec{Kind: "repair"}, hang); !errs.Is(err, errs.Unavailable) {
		t.Errorf("start after close: %v", err)
	}

	reg = open(t, dir)
	if _, err := reg.Resume(stored.ID, hang); err != nil {
		t.Errorf("resume: %v", err)
	}
	if _, err := reg.Resume(ended.ID, hang); !errs.Is(err, errs.NotFound) {
		t.Errorf("resume of an ended job: %v", err)
	}
	if j, _ := reg.Get(ended.ID); j.State != job.Canceled {
		t.Errorf("the other: %+v", j)
	}
}

// A watcher sees every phase and the outcome in order, even after reconnecting.
func TestEvents(t *testing.T) {
	reg := open(t, t.TempDir())
	step := make(chan job.Progress)
	j, err := reg.Start(job.Spec{Kind: "load"}, func(_ context.Context, r *job.Reporter) (any, error) {
		for p := range step {
			r.Report(p)
		}
		return nil, nil
	})
	if err != nil {
		t.Fatal(err)
	}

	for i, phase := range []string{"receive", "receive", "convert", "convert", "commit"} {
		step <- job.Progress{Phase: phase, Bytes: int64(i)}
	}

	close(step)
	w, err := reg.Watch(j.ID, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()

	seen, newest := map[string]bool{}, uint64(0)
	for {
		at, err := w.Next(t.Context())
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			t.Fatal(err)
		}
		if at.Event <= newest {
			t.Errorf("event %d after %d", at.Event, newest)
		}

		newest = at.Event
		for _, p := range at.Phases {
			seen[p.Phase] = true
		}
	}

	if !seen["receive"] || !seen["convert"] || !seen["commit"] {
		t.Errorf("phases seen: %v", seen)
	}

	back, err := reg.Watch(j.ID, newest)
	if err != nil {
		t.Fatal(err)
	}
	defer back.Close()

	if _, err := back.Next(t.Context()); !errors.Is(err, io.EOF) {
		t.Errorf("behind the last event: %v", err)
	}
}

func TestBounds(t *testing.T) {
	dir := t.TempDir()
	reg := open(t, dir, func(c *job.Config) { c.MaxHistory, c.MaxRunning = 3, 1 })
	quick := func(context.Context, *job.Reporter) (any, error) { return make([]byte, job.MaxResultBytes), nil }
	for range 7 {
		j, err := reg.Start(job.Spec{Kind: "load"}, quick)
		if err != nil {
			t.Fatal(err)
		}
		if j = last(t, reg, j.ID); len(j.Result) > 64 {
			t.Errorf("%d bytes of result are kept", len(j.Result))
		}
	}

	if n := len(reg.List()); n != 3 {
		t.Errorf("%d jobs are remembered, want 3", n)
	}
	if files, _ := filepath.Glob(filepath.Join(dir, "*")); len(files) != 3 {
		t.Errorf("files: %q", files)
	}
	if _, err := reg.Start(job.Spec{Kind: "load"}, func(ctx context.Context, _ *job.Reporter) (any, error) {
		<-ctx.Done()
		return nil, nil
	}); err != nil {
		t.Fatal(err)
	}

	if _, err := reg.Start(job.Spec{Kind: "load"}, quick); errs.As(err) == nil || errs.As(err).Code != "too-many-jobs" {
		t.Errorf("one job too many: %v", err)
	}
	if _, err := reg.Start(job.Spec{Kind: "backup", Upkeep: true}, quick); err != nil {
		t.Errorf("upkeep beside a user's jobs: %v", err)
	}
}

// A damaged record is quarantined and does not prevent startup.
func TestDamagedRecord(t *testing.T) {
	dir := t.TempDir()
	reg := open(t, dir)
	j, err := reg.Start(job.Spec{Kind: "load"}, func(context.Context, *job.Reporter) (any, error) { return nil, nil })
	if err != nil {
		t.Fatal(err)
	}

	last(t, reg, j.ID)
	name := filepath.Join(dir, j.ID.String()+".job")
	raw, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}

	raw[len(raw)/2] ^= 1
	if err := os.WriteFile(name, raw, 0o600); err != nil {
		t.Fatal(err)
	}
	if reg = open(t, dir); len(reg.List()) != 0 {
		t.Errorf("a damaged record is listed: %+v", reg.List())
	}
	if _, err := os.Stat(name + ".damaged"); err != nil {
		t.Error(err)
	}
}
