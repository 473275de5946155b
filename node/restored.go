package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/node/backup"
	"github.com/assaydb/assay/node/config"
	"github.com/assaydb/assay/node/graft"
	"github.com/assaydb/assay/node/mirror"
	"github.com/assaydb/assay/raft/audit"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/consensus"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/object"
	"github.com/assaydb/assay/storage/object/s3"
)

// restoredFile marks a data directory whose catalog started a new cluster: by a restore, a recovery or a rebuild. Only
// such a node may take a mirror over.
const restoredFile = "RESTORED"

// restoration is the contents of restoredFile.
type restoration struct {
	From string          `json:"from,omitempty"` // the mirror of a restore
	Base mirror.Position `json:"base"`           // the state from which the catalog descends
	Seen mirror.Sighting `json:"seen"`

	Backup    string          `json:"backup,omitempty"`
	SetAside  bool            `json:"set_aside,omitempty"`
	OldAccess bool            `json:"old_access,omitempty"`
	Newest    mirror.Position `json:"newest"` // the state from which it has its audit log and rules

	Served   []string `json:"served,omitempty"` // the mirrors that it has had its chance to take over
	Logged   bool     `json:"logged,omitempty"`
	Erased   bool     `json:"erased,omitempty"` // it has repeated the erasures that it had missed
	Alone    bool     `json:"alone,omitempty"`  // the cluster that it was restored from has been seen to end
	TookOver bool     `json:"took_over,omitempty"`
}

// readRestoration returns nil for an ordinary directory.
func readRestoration(data string) (*restoration, error) {
	text, err := os.ReadFile(filepath.Join(data, restoredFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	r := &restoration{}
	if err == nil {
		err = json.Unmarshal(text, r)
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", filepath.Join(data, restoredFile), err)
	}
	return r, nil
}

func (r *restoration) write(data string) error {
	text, err := json.Marshal(r)
	if err == nil && len(r.Served) == 0 { // what the mirrors have said was about another catalog
		err = mirror.OpenDirectory(data, "").Forget()
	}
	if err == nil {
		err = writeFileAtomic(filepath.Join(data, restoredFile), string(text))
	}
	if err != nil {
		return fmt.Errorf("mark the data directory as restored: %w", err)
	}
	return nil
}

func (r *restoration) graftOptions() graft.Options {
	return graft.Options{OldAccess: r.OldAccess, SetAside: r.SetAside}
}

func (r *restoration) mayTakeOver(location string) bool {
	return r != nil && location != "" && !slices.Contains(r.Served, location) && !r.hasTakenOver()
}

// hasTakenOver is final, or a cluster that was replaced in turn could come back under another spelling of the URL.
func (r *restoration) hasTakenOver() bool { return r.TookOver || slices.Contains(r.Served, r.From) }

// prepareTakeover runs before anything is started or written. It fails while the mirror's writer lives.
func (n *Node) prepareTakeover(ctx context.Context) (err error) {
	if n.restored, err = readRestoration(n.settings.Data); err != nil {
		return err
	}
	location, err := n.mirrorLocation()
	if err != nil || !n.restored.mayTakeOver(location) {
		return err
	}

	objects, err := object.OpenReadOnly(ctx, location, s3.Open)
	if err != nil {
		return fmt.Errorf("open the mirror: %w", err)
	}
	if err := n.checkMirrorOwner(ctx, objects); errs.Is(err, errs.NotFound) || errs.Is(err, errs.Conflict) {
		return nil // a new mirror, or one that the claim will refuse
	} else if err != nil {
		return err
	}

	err = mirror.AwaitSilence(ctx, objects, n.restored.Seen, func(left time.Duration) {
		n.log.Info("waiting to be sure that no other cluster writes to the mirror", "at_most", left.Round(time.Second))
	})
	if err != nil || n.restored.From == "" {
		return err
	}
	return n.catchUpOnRules(ctx, objects)
}

// catchUpOnRules covers the time between the restore and the first start, in which the old cluster may have gone on.
func (n *Node) catchUpOnRules(ctx context.Context, objects object.Store) error {
	r := n.restored
	if now, err := mirror.Newest(ctx, objects); err != nil || now == r.Newest {
		return err
	}
	return consensus.AmendSeed(n.path(raftDir), func(m *catalog.Machine) error {
		newest, err := mirror.Latest(ctx, objects, true, n.log)
		if errs.Is(err, errs.Corrupt) && r.OldAccess {
			return nil
		} else if err != nil {
			return err
		}

		if mirror.PositionOf(newest) == r.Newest {
			return nil
		}
		notes, err := graft.Newest(m, newest, r.graftOptions())
		if err != nil {
			return err
		}
		inboxes, err := restoreInboxes(m, newest, r.Backup != "")
		if err != nil {
			return err
		}
		for _, note := range append(notes, inboxes...) {
			n.log.Warn("the old cluster went on after the restore", "object", note.Object(), "outcome", note.Outcome,
				"detail", note.Detail, "do", note.Do)
		}
		if m.Snapshot().Epoch() == newest.Epoch() {
			m.BumpEpoch()
		}
		return nil
	})
}

// takeOverMirror must precede the mirror's start.
func (n *Node) takeOverMirror(ctx context.Context) error {
	r, m := n.restored, n.mirror
	if m == nil || !r.mayTakeOver(m.location) {
		return nil
	}

	if err := n.checkMirrorOwner(ctx, m.objects); err == nil {
		err = m.TakeOver(ctx, r.Base, func(ctx context.Context, last *catalog.Snapshot) (string, error) {
			b, err := n.backups.SetAside(ctx, last)
			if err == nil {
				n.log.Warn("the mirror's last state is set aside, and stays until it is discarded", "backup", b.Name,
					"catalog_index", b.CatalogIndex)
			}
			return backup.SnapshotKey(b.Name), err
		})
		if err != nil {
			return fmt.Errorf("take the mirror %s over: %w", config.MaskURL(m.location), err)
		}
		r.Alone, r.TookOver = true, true
	} else if !errs.Is(err, errs.NotFound) && !errs.Is(err, errs.Conflict) {
		return err
	}

	r.Served = append(r.Served, m.location)
	return r.write(n.settings.Data)
}

// logRestore puts a restore into the audit log before the node serves.
func (n *Node) logRestore(ctx context.Context) error {
	r := n.restored
	if r == nil || r.From == "" || r.Logged {
		return nil
	}

	detail := []string{fmt.Sprintf("catalog_index=%d epoch=%d", r.Base.Index, r.Base.Epoch)}
	if r.Backup != "" {
		detail = append(detail, "backup="+r.Backup)
	}
	if r.OldAccess {
		detail = append(detail, "old_access=true")
	}
	action := n.audit.Begin(ctx, audit.Entry{
		Action: "restore", Object: config.MaskURL(r.From), Detail: strings.Join(detail, " "),
	})
	if err := action.Wait(ctx); err != nil {
		return fmt.Errorf("log the restore: %w", err)
	}
	action.End(nil)

	n.log.Info("serving a restored catalog", "from", config.MaskURL(r.From), "restored", strings.Join(detail, " "))
	r.Logged = true
	return r.write(n.settings.Data)
}
