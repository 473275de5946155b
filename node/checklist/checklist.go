package checklist

import (
	"net"
	"net/url"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/raft/sources"
	"github.com/assaydb/assay/storage/schema"
)

// Step is one line of the checklist.
type Step struct {
	Name string `json:"step"` // users, sign-in, hospitals, table, expectations, tls, mail, mirror or restore
	Done bool   `json:"done"`
	What string `json:"what"`
	Do   string `json:"do,omitempty"`
}

// Platform is what the checklist looks at.
type Platform struct {
	Snap     *catalog.Snapshot
	Tables   []*schema.Table // those that the caller may know of
	HasUsers bool
	Strict   bool // sign-in is strict
	TLS      bool
	Mail     bool
	Mirror   string // its URL, or ""
	Now      time.Time
}

func step(name string, done bool, ifDone, ifOpen, do string) Step {
	if done {
		return Step{Name: name, Done: true, What: ifDone}
	}
	return Step{Name: name, What: ifOpen, Do: do}
}

// Steps returns the checklist, in the order in which it is best done.
func (p Platform) Steps() []Step {
	expects := slices.ContainsFunc(p.Tables, func(t *schema.Table) bool {
		_, ok := p.Snap.Document(catalog.ExpectationsKind, t.ID, "")
		return ok
	})
	return []Step{
		step("users", p.HasUsers, "everybody signs in",
			"there are no users, so whoever gets in has full access", "run assay user add NAME"),
		step("sign-in", p.Strict, "a password needs a second factor",
			"a password alone opens an account, even a common one", "run assay user strict on"),
		step("hospitals", len(sources.Codes(p.Snap)) > 0, "the hospitals are listed",
			"no hospital is listed, so there are no names and no contacts", "run assay source import FILE"),
		p.table(),
		step("expectations", expects, "missing files are noticed",
			"no table expects files, so none counts as missing", "run assay coverage expect TABLE --from MONTH"),
		step("tls", p.TLS, "connections are encrypted", "passwords and results travel unencrypted",
			"start the nodes with --tls-cert and --tls-key, or behind a proxy with an https --public-url"),
		step("mail", p.Mail, "reminders can be sent", "no reminder can be sent",
			"start the nodes with --smtp, --mail-from and --mail-to"),
		p.mirror(),
		p.restore(),
	}
}

func (p Platform) table() Step {
	var open []string
	protected := false
	for _, t := range p.Tables {
		_, declared := measure.Of(p.Snap, t)
		hasResults := (declared || measure.CheckStored(p.Snap, t) != nil) && t.Cleared == ""
		isSource := !t.Private && !t.Reference && !catalog.IsComputed(t)
		if t.Protected {
			protected = true
		} else if isSource && (hasResults || t.ShowsSubject()) {
			open = append(open, t.Name)
		}
	}
	if len(open) > 0 {
		return Step{
			Name: "table", What: "patients are not protected in " + strings.Join(open, ", "),
			Do: "name its patients with ALTER TABLE name SET SUBJECT (column) PER SOURCE",
		}
	}
	return step("table", protected, "patients are protected", "there is no protected table of results",
		"run assay table create NAME --from FILE")
}

func (p Platform) mirror() Step {
	what := "the mirror is on this machine, so losing it can lose everything"
	if p.Mirror == "" {
		what = "there is no mirror, and so no backup"
	}
	return step("mirror", isElsewhere(p.Mirror), "the mirror is on another machine", what,
		"give the nodes a --mirror in a bucket or on a network share; assay mirror move takes this one there")
}

func isElsewhere(location string) bool {
	u, err := url.Parse(location)
	if err != nil || location == "" {
		return false
	}
	if u.Scheme == "file" {
		return isNetworkShare(u.Path)
	}
	endpoint, err := url.Parse(u.Query().Get("endpoint"))
	if err != nil {
		return false
	}
	own, _ := os.Hostname()
	host := endpoint.Hostname()
	return host == "" || host != "localhost" && !strings.EqualFold(host, own) && !net.ParseIP(host).IsLoopback()
}
