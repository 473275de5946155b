package storage

import (
	"context"
	"errors"
	"io/fs"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/vfs"
)

// dataDir owns the layout of a data directory and the rules for changing it durably:
//
//	segments/<table>/<delivery>/<segment>.parquet
//	segments/<table>/<delivery>/<hash>.stats   one per partition, see StatsName
//	segments/<table>/<delivery>/<name>         other side files: rejects, receipt.json, rollups
//	tmp/<delivery>/                            a draft
//	tmp/heal-<delivery>-<name>                 a file being fetched or received
//	quarantine/<time>-<name>                   a damaged file that has been replaced
//	cache/<delivery>_<segment>.ranges          the fetched ranges of a cold segment
//	cache/hidden/<delivery>_<segment>          the rows of a segment that opt-outs hide
//	cache/index/<segment>.parquet              a file of a covering index, beside its manifest
type dataDir struct {
	fs   vfs.FS
	root string

	mu     sync.Mutex
	locked map[string]chan struct{} // by path; closed on unlock
	synced map[string]bool          // delivery directories whose ancestors are known to be durable
}

func newDataDir(fsys vfs.FS, root string) *dataDir {
	return &dataDir{fs: fsys, root: root, locked: map[string]chan struct{}{}, synced: map[string]bool{}}
}

// Subdirectories of Config.Dir.
const (
	segmentsDir   = "segments"
	draftsDir     = "tmp"
	quarantineDir = "quarantine"
	cacheDir      = "cache"
	hiddenRowsDir = "hidden" // in cacheDir, where a release that does not know it deletes it
	indexDir      = "index"  // likewise
)

func (d *dataDir) path(parts ...string) string {
	return filepath.Join(append([]string{d.root}, parts...)...)
}

func (d *dataDir) draftDir(delivery schema.ID) string { return d.path(draftsDir, delivery.String()) }

func (d *dataDir) tableDir(table uint32) string {
	return d.path(segmentsDir, strconv.FormatUint(uint64(table), 10))
}

func (d *dataDir) deliveryDir(table uint32, delivery schema.ID) string {
	return filepath.Join(d.tableDir(table), delivery.String())
}

// SegmentFile returns the name of a segment's file within its delivery's directory.
func SegmentFile(id schema.ID) string { return id.String() + ".parquet" }

func segmentID(name string) (schema.ID, bool) {
	if filepath.Ext(name) != ".parquet" {
		return schema.ID{}, false
	}
	id, err := schema.ParseID(name[:len(name)-len(".parquet")])
	return id, err == nil
}

// checkFileName rejects side file names that could escape the directory or collide with a segment.
func checkFileName(name string) error {
	if name == "" || len(name) > 128 || strings.ContainsAny(name, "/\\\x00") || name[0] == '.' ||
		strings.HasSuffix(name, ".parquet") {
		return errs.New(errs.Invalid, "bad-file-name", "%q is not a valid side file name", name)
	}
	return nil
}

func (d *dataDir) syncDir(dir string) error {
	return diskError("sync directory", dir, d.fs.SyncDir(dir))
}

// removeDeliveryDir durably deletes a delivery's directory and its contents.
func (d *dataDir) removeDeliveryDir(dir string) error {
	d.mu.Lock()
	delete(d.synced, dir)
	d.mu.Unlock()

	if err := d.fs.RemoveAll(dir); err != nil {
		return diskError("remove", dir, err)
	}
	return d.syncDir(filepath.Dir(dir))
}

// lockFile serializes healing, receiving and dropping of one file.
func (d *dataDir) lockFile(ctx context.Context, name string) (unlock func(), err error) {
	for {
		d.mu.Lock()
		busy, ok := d.locked[name]
		if !ok {
			done := make(chan struct{})
			d.locked[name] = done
			d.mu.Unlock()
			return func() { d.unlockFile(name, done) }, nil
		}
		d.mu.Unlock()
		select {
		case <-busy:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

func (d *dataDir) unlockFile(name string, done chan struct{}) {
	d.mu.Lock()
	defer d.mu.Unlock()
	delete(d.locked, name)
	close(done)
}

// replicaPath returns the file's local path. It validates the name, which may come from another node.
func (d *dataDir) replicaPath(c *Replica) (string, error) {
	if c.Segment.IsZero() {
		if err := checkFileName(c.File); err != nil {
			return "", err
		}
	}
	return filepath.Join(d.deliveryDir(c.Table, c.Delivery), c.Name()), nil
}

// tempPath returns the temporary path of a file being fetched or received. The caller must hold the lock on name.
func (d *dataDir) tempPath(name string) string {
	return d.path(draftsDir, "heal-"+filepath.Base(filepath.Dir(name))+"-"+filepath.Base(name))
}

// install durably renames a complete file to its final path.
func (d *dataDir) install(tmp, name string) error {
	if err := d.move(tmp, name); err != nil {
		return err
	}
	return d.syncEntry(name)
}

// move is install without the syncs. It retries once because removeIfEmpty may delete the directory concurrently.
func (d *dataDir) move(tmp, name string) error {
	dir := filepath.Dir(name)
	for retry := true; ; retry = false {
		if err := d.fs.MkdirAll(dir); err != nil {
			return diskError("create directory", dir, err)
		}
		err := d.fs.Rename(tmp, name)
		if !retry || !errors.Is(err, fs.ErrNotExist) {
			return diskError("move to", name, err)
		}
	}
}

// syncEntry makes a file's directory entry durable. The ancestors are synced only once per delivery, which may have
// thousands of files.
func (d *dataDir) syncEntry(name string) error {
	dir := filepath.Dir(name)
	if err := d.syncDir(dir); err != nil {
		return err
	}
	if err := d.syncEntryOnce(dir); err != nil {
		return err
	}
	return d.syncEntryOnce(filepath.Dir(dir))
}

// syncEntryOnce makes the entry of a table's or a delivery's directory durable, unless it is known to be.
func (d *dataDir) syncEntryOnce(dir string) error {
	d.mu.Lock()
	synced := d.synced[dir]
	d.mu.Unlock()
	if synced {
		return nil
	}

	if err := d.syncDir(filepath.Dir(dir)); err != nil {
		return err
	}

	d.mu.Lock()
	defer d.mu.Unlock()
	if len(d.synced) >= maxSyncedDirs {
		clear(d.synced)
	}
	d.synced[dir] = true
	return nil
}

// maxSyncedDirs limits the size of dataDir.synced.
const maxSyncedDirs = 4096

// quarantine moves a damaged file, if it exists, to where the operator can inspect it.
func (d *dataDir) quarantine(name string) error {
	if _, err := d.fs.Stat(name); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	target := d.path(quarantineDir, time.Now().UTC().Format("20060102T150405.000000000-")+filepath.Base(name))
	if err := d.fs.Rename(name, target); err != nil {
		return diskError("quarantine", name, err)
	}
	return d.syncDir(d.path(quarantineDir))
}

// removeIfEmpty removes a delivery's directory if it is empty; failure is harmless. An incoming file may recreate the
// directory and must then sync its parents again, so the directory and its entry in synced are removed under one lock.
func (d *dataDir) removeIfEmpty(dir string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if left, err := d.fs.ReadDir(dir); err == nil && len(left) == 0 && d.fs.Remove(dir) == nil {
		delete(d.synced, dir)
	}
}
