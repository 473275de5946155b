package main

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/assaydb/assay/storage/object/objecttest"
	"github.com/assaydb/assay/storage/testtier"
)

// loseMonth deletes every copy of a cold month.
func (r *mistakeRig) loseMonth(n int) {
	live, iceberg := r.coldObject(n)
	noError(r.t, errors.Join(os.Remove(iceberg), os.Remove(live)))
}

// awaitLoss waits until the status names a month, without having the mirror checked.
func (r *mistakeRig) awaitLoss(n int) { r.awaitStatus("labs H1 " + month(n)) }

func (r *mistakeRig) awaitStatus(text string) {
	r.t.Helper()
	eventually(r.t, func() error {
		if out, _ := r.try("cluster", "status"); !strings.Contains(out, text) {
			return errors.New(out)
		}
		return nil
	})
}

func TestFailedReadStartsTheCheck(t *testing.T) {
	t.Parallel()
	r := newMistakeRig(t, 1, false, 0)
	deleted, _ := r.coldObject(1)
	noError(t, os.Remove(deleted))
	r.await("SELECT MAX(v % 10) AS v FROM labs WHERE _period = '"+month(1)+"'", "v\n2\n") // the others stay uncached

	// No listing finds this, since the size stays.
	live, iceberg := r.coldObject(0)
	intact, err := os.ReadFile(live)
	noError(t, errors.Join(err, os.Remove(iceberg), os.WriteFile(live, make([]byte, len(intact)), 0o600)))
	query(t, r.base(), mistakeQuestion)
	r.awaitLoss(0)
	if _, text := get(t, r.base()+"/metrics"); !strings.Contains(text, "\nassay_deliveries_lost 1\n") {
		t.Error("the metrics lack the loss")
	}
}

func TestTimedListingFindsALoss(t *testing.T) {
	t.Parallel()
	r := newMistakeRig(t, 1, false, 0)
	r.restart((*process).stop, func() { r.flags = append(r.flags, "--mirror-list-every", "1s") })
	r.besideLoads(func() {
		r.loseMonth(1)
		r.awaitLoss(1)
	})
}

func TestResetOfALostMirror(t *testing.T) {
	t.Parallel()
	r := newMistakeRig(t, 1, false, 0)
	r.coldObject(0)
	r.coldObject(1)
	r.restart((*process).kill, func() {
		noError(t, os.RemoveAll(filepath.Join(r.root, r.store)))
		r.shows(fmt.Sprint(r.launch(r.members[0])), "assay mirror reset")
		r.run("mirror", "reset", "--data", r.members[0].data, "--mirror", r.flags[1])
	})
	for n := range 2 {
		r.awaitLoss(n)
		r.send(n, "")
	}
	r.await(mistakeQuestion, r.want())
	r.run("backup", "create", "--wait")
}

// The old mirror loses two months between the two runs of a move.
func TestMoveKeepsTheLastCopy(t *testing.T) {
	t.Parallel()
	r := newMistakeRig(t, 1, false, 0)
	deleted, iceberg := r.coldObject(0)
	overwritten, _ := r.coldObject(1)
	move := []string{"mirror", "move", "--from", r.flags[1], "--to", r.urlOf("new")}
	r.run(move...)
	r.restart((*process).stop, func() {
		noError(t, errors.Join(os.Remove(deleted), os.Remove(iceberg), os.WriteFile(overwritten, []byte("x"), 0o600)))
		r.shows(r.run(move...), "has moved")
		r.flags[1] = r.urlOf("new")
	})
	r.check()
}

func TestMoveTakesTheAuditLog(t *testing.T) {
	t.Parallel()
	r := newMistakeRig(t, 1, false, 0)
	c := tenantsOf(t, r.members[0].p)
	c.addUsers()
	r.env = append(r.env, "ASSAY_TOKEN="+c.tokens["root"])
	c.sql("SELECT COALESCE(v, v) FROM labs")
	padding := strings.Repeat(", COUNT(DISTINCT v) IS NOT NULL", 400)
	eventually(t, func() error { // until that entry has left the catalog
		for range 20 {
			c.sql("SELECT COUNT(*)" + padding + " FROM beside")
		}
		_, err := os.Stat(filepath.Join(r.root, r.store, "audit"))
		return err
	})

	r.restart((*process).stop, func() {
		r.run("mirror", "move", "--from", r.flags[1], "--to", r.urlOf("new"))
		r.shows(fmt.Sprint(r.launch(r.members[0])), "has moved")
		noError(t, os.RemoveAll(filepath.Join(r.root, r.store)))
		r.flags[1] = r.urlOf("new")
	})
	r.run("audit", "verify")
	got := c.send(0, "root", "POST /v1/sql", "SELECT * FROM assay.audit")
	if !strings.Contains(strings.ToUpper(got.body), "COALESCE") {
		t.Errorf("the entry is gone: %.300s", got.body)
	}
}

func TestMemberWithACopyOfTheMirror(t *testing.T) {
	testtier.Integration(t, "waits for a check of the mirror")
	t.Parallel()
	r := newMistakeRig(t, 3, false, 0)
	r.restart((*process).stop, func() {
		noError(t, os.CopyFS(filepath.Join(r.root, "copy"), os.DirFS(filepath.Join(r.root, r.store))))
	})
	restartWith := func(flags ...string) {
		m := r.members[2]
		m.p.stop()
		r.await(mistakeQuestion, r.want()) // so another member leads
		m.flags = flags
		noError(t, m.launch())
	}
	restartWith("--mirror", r.urlOf("copy"))
	r.awaitStatus("uses a different mirror")
	r.loadNext()
	restartWith()
	r.healthy()
	r.check()
}

func TestUnmountedMirror(t *testing.T) {
	testtier.Integration(t, "waits for a check of the mirror")
	t.Parallel()
	r := newMistakeRig(t, 1, false, 0)
	r.awaitCold(0)
	r.awaitCold(1)
	mount := filepath.Join(r.root, r.store)
	noError(t, os.Rename(mount, mount+"-away"))
	r.awaitStatus("is empty, and all cold periods are missing")
	noError(t, errors.Join(os.RemoveAll(mount), os.Rename(mount+"-away", mount)))
	r.healthy()
	r.check()
}

func TestStartWhileTheStoreIsDown(t *testing.T) {
	t.Parallel()
	for _, nodes := range []int{1, 3}[:testtier.Size(t, 1, 2)] {
		t.Run(fmt.Sprint(nodes), func(t *testing.T) {
			t.Parallel()
			var down atomic.Bool
			endpoint, bucket := objecttest.Mock(t, func(w http.ResponseWriter, req *http.Request, next http.Handler) {
				if down.Load() {
					objecttest.WriteError(w, http.StatusServiceUnavailable, "ServiceUnavailable")
					return
				}
				next.ServeHTTP(w, req)
			})
			r := &mistakeRig{t: t}
			r.start(nodes, "s3://"+bucket+"/m?endpoint="+endpoint)
			r.awaitCold(0)

			r.restart((*process).kill, func() { down.Store(true) })
			r.await("SELECT MAX(v % 10) AS v FROM labs WHERE _period = '"+month(2)+"'", "v\n2\n")
			send(t, http.MethodPut, r.base()+"/v1/tables/labs/load?ack=local&source=H2&period="+month(2), "patient,v\nX,0\n")
			down.Store(false)
			r.healthy()
			r.loadNext()
			r.check()
		})
	}
}

// A table without a subject is out of an erasure's reach while it is dropped.
func TestUndoDoesNotGoBehindASubject(t *testing.T) {
	t.Parallel()
	r := newMistakeRig(t, 1, false, 0)
	for _, table := range []string{"undone", "remade"} {
		r.sql("CREATE TABLE " + table + " AS SELECT 'P7000' AS patient")
		r.sql("DROP TABLE " + table)
	}
	r.sql("DROP TABLE labs")
	r.run("backup", "create", "--wait")
	backup := r.backups()[0]
	r.sql("UNDO TABLE undone")
	r.sql("ALTER TABLE undone SET SUBJECT (patient)")
	r.sql("CREATE TABLE remade LIKE undone")
	r.erase(0)
	r.sql("RENAME TABLE remade TO aside")
	if out, err := r.try("table", "undo", "remade"); err == nil || !strings.Contains(out, "has no subject") {
		t.Errorf("after a later table of its name: %s", out)
	}

	r.restart((*process).stop, func() {
		r.members[0].data += "-restored"
		r.run("restore", "--from", r.flags[1], "--data", r.members[0].data, "--backup", backup)
	})
	if out, err := r.try("table", "undo", "undone"); err == nil || !strings.Contains(out, "no such step") {
		t.Errorf("after a restore: %s", out)
	}
	r.run("table", "undo", "labs")
	checkQuery(t, r.base(), mistakeQuestion, r.want())
}
