package schedule

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"io"
	"net/netip"
	"os"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/encode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/object"
)

// maxReplaceable is how many of its files a schedule remembers: a month of two hundred hospitals.
const maxReplaceable = 256

// export writes the query's result to its file, which appears whole or not at all. Everybody's schedules share the
// roots, so it replaces no file but the schedule's own.
func (a *attempt) export(ctx context.Context) error {
	l, err := a.locate(&a.def.Body, &a.run.Run)
	if err != nil {
		return err
	}
	store, err := l.open(ctx)
	if err != nil {
		return err
	}
	if written, err := a.inspect(ctx, store, l); written || err != nil {
		return err
	}

	if err := os.MkdirAll(a.cfg.TempDir, 0o750); err != nil {
		return err
	}
	spool, err := os.CreateTemp(a.cfg.TempDir, "export-")
	if err != nil {
		return err
	}
	defer os.Remove(spool.Name())
	defer spool.Close()
	if err := a.encodeResult(ctx, spool, l); err != nil {
		return err
	}
	return a.publish(ctx, store, l, spool)
}

// inspect reports whether an earlier attempt has written the file, and otherwise notes whether it replaces one.
func (a *attempt) inspect(ctx context.Context, store object.Store, l location) (written bool, _ error) {
	info, err := store.Head(ctx, l.key)
	if errs.Is(err, errs.NotFound) {
		a.run.Replaces = ""
		return false, nil
	}
	if err != nil {
		return false, err
	}

	version := fmt.Sprint(info.Modified.UnixNano(), " ", info.Bytes, " ", info.ETag)
	if a.run.File == l.url {
		return version != a.run.Replaces, nil
	}
	p, _, err := loadProgress(a.cfg.Catalog.Snapshot(), a.def.ID)
	if err == nil && !slices.Contains(p.Files, l.digest()) {
		err = errFileExists(l)
	}
	a.run.Replaces = version
	return false, err
}

func (l *location) digest() string {
	sum := sha256.Sum256([]byte(l.url))
	return base64.RawURLEncoding.EncodeToString(sum[:9])
}

func errFileExists(l location) error {
	return errs.New(errs.Conflict, "file-exists", "%s exists, and is not among this schedule's latest files", l.url).
		WithHint("remove it, or put {run_id} in the name")
}

// encodeResult counts the result against the owner's limits, as a download would be.
func (a *attempt) encodeResult(ctx context.Context, spool *os.File, l location) error {
	req := a.request()
	req.StoredAs = l.url
	account := a.meter.Account(a.access.Rights(ctx), netip.Addr{})
	res, err := account.Query(ctx, a.cfg.Engine, req)
	if err != nil {
		return err
	}
	defer res.Close()

	if err := a.def.Body.checkColumns(res.Fields); err != nil { // the table may have changed
		return err
	}

	done := res.Transfer()
	options := encode.Options{Zone: res.Zone, TempDir: a.cfg.TempDir}
	if layout := a.def.Body.Layout; layout != nil && l.format.TakesLayout() {
		options.Layout, options.Defuse = &layout.Layout, true
		if layout.TimeZone != "" {
			options.Zone, _ = expr.Location(layout.TimeZone) // Check has found it
		}
	}
	a.run.Rows, err = encode.WriteAll(ctx, spool, res, l.format, options)
	a.keepWarnings(res)

	size, seekErr := spool.Seek(0, io.SeekCurrent)
	if err = cmp.Or(err, seekErr); err == nil {
		err = account.Send(size)
	}
	done(size, err)
	return err
}

// publish records its intent first, so that a later attempt knows the file to be this run's.
func (a *attempt) publish(ctx context.Context, store object.Store, l location, body io.ReadSeeker) error {
	intended := a.run.File == l.url
	isThis := func(digest string) bool { return digest == l.digest() }
	a.run.File = l.url
	err := a.save(ctx, func(p *progress) {
		if !strings.Contains(a.def.Body.File, "{run_id}") { // such a name does not come again
			p.Files = append(slices.DeleteFunc(p.Files, isThis), l.digest())
			p.Files = p.Files[max(0, len(p.Files)-maxReplaceable):]
		}
	})
	if err != nil {
		return err
	}
	if a.run.Replaces != "" {
		return store.Put(ctx, l.key, body)
	}

	err = store.PutIfAbsent(ctx, l.key, body)
	if !errs.Is(err, errs.Conflict) {
		return err
	}
	if intended { // a former leader got there after all
		return nil
	}
	if same, err := hasContent(ctx, store, l.key, body); same || err != nil { // the reply may have been lost
		return err
	}
	a.run.File = ""
	return cmp.Or(a.save(ctx, func(p *progress) { p.Files = slices.DeleteFunc(p.Files, isThis) }), errFileExists(l))
}

// hasContent reports whether an object has exactly the given content.
func hasContent(ctx context.Context, store object.Store, key string, body io.ReadSeeker) (bool, error) {
	stored, err := store.Get(ctx, key)
	if err != nil {
		return false, err
	}
	defer stored.Close()
	if _, err := body.Seek(0, io.SeekStart); err != nil {
		return false, err
	}

	got, want := sha256.New(), sha256.New()
	_, readErr := io.Copy(got, stored)
	_, err = io.Copy(want, body)
	return bytes.Equal(got.Sum(nil), want.Sum(nil)), cmp.Or(readErr, err)
}
