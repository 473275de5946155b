package access

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Databases and quotas are records of the catalog's own. An Edit writes them in one command with the policy.

var databaseName = regexp.MustCompile(`^[\pL\pN_$][\pL\pN_$-]*$`)

const maxDatabaseNameBytes = 64

// CreateDatabase adds an empty database, which only administrators reach. maxBytes is its quota, or 0.
func (e *Edit) CreateDatabase(name string, maxBytes int64) error {
	if err := e.actor.Can(Administer); err != nil {
		return err
	}

	name = fold(name)
	reserved := []string{"information_schema", "mysql", "performance_schema", "sys"} // tools hide or query these
	switch {
	case len(name) > maxDatabaseNameBytes || !databaseName.MatchString(name) || slices.Contains(reserved, name):
		err := errs.New(errs.Meaning, "bad-name", "%.130q cannot be the name of a database", name)
		err.MySQL = 1102
		return err.WithHint("use up to %d letters, digits, _, $ and -; %s are reserved",
			maxDatabaseNameBytes, strings.Join(reserved, ", "))
	case e.HasDatabase(name):
		return ErrDatabaseExists(name)
	}

	body, err := json.Marshal(catalog.Database{After: e.snap.Index(), CreatedAt: time.Now().UnixMicro()})
	if err != nil {
		return err
	}
	e.records = append(e.records, catalog.Record{Kind: catalog.DatabaseKind, Name: name, Body: string(body)})
	if _, err := e.snap.DryRun(&catalog.WriteRecords{Put: e.records}); err != nil { // before the level is raised
		return err
	}
	return e.setQuota(catalog.DatabaseQuota(name), maxBytes)
}

// ErrDatabaseExists refuses a second database of a name.
func ErrDatabaseExists(name string) error {
	err := errs.New(errs.Conflict, "database-exists", "database %q already exists", name)
	err.MySQL = 1007
	return err
}

// HasDatabase reports whether the actor saw a database before the edit. It needs no right.
func (e *Edit) HasDatabase(name string) bool {
	return name != "" && e.actor.SeesDatabase(e.snap, name)
}

// CheckDatabase fails unless a database exists.
func (e *Edit) CheckDatabase(name string) error {
	if err := e.actor.Can(Administer); err != nil || e.HasDatabase(name) {
		return err
	}
	return catalog.ErrUnknownDatabase(name)
}

// DropDatabase removes a database with its tables, views, functions, quota, grants and rules.
func (e *Edit) DropDatabase(name string) error {
	if err := e.CheckDatabase(name); err != nil {
		if errs.Is(err, errs.NotFound) {
			errs.As(err).MySQL = 1008
		}
		return err
	}
	if name = fold(name); name == schema.DefaultDatabase {
		return errs.New(errs.Conflict, "builtin-database", "the database %s cannot be dropped", name)
	}

	e.records = append(e.records,
		catalog.Record{Kind: catalog.DatabaseKind, Name: name}, catalog.DatabaseQuota(name).Record(0))
	for _, p := range e.policy.RowPolicies() {
		if e.snap.DatabaseOf(p.Table.Name) == name {
			e.policy.rowPolicies.remove(p.key())
		}
	}
	for _, m := range e.policy.Masks() {
		if e.snap.DatabaseOf(m.Table.Name) == name {
			e.policy.masks.remove(m.key())
		}
	}
	e.dropFunctions(name)
	return e.forgetDatabase(name)
}

// forgetDatabase removes the grants on a database, so that a later one of that name starts closed.
func (e *Edit) forgetDatabase(name string) error {
	on := func(g Grant) bool { return g.Database == name }
	for _, grantee := range e.policy.granteesOf(on) {
		h, err := e.holdings(grantee)
		if err != nil {
			return err
		}
		h.Grants, h.Revoked = slices.DeleteFunc(h.Grants, on), slices.DeleteFunc(h.Revoked, on)
	}
	return nil
}

// SetDatabaseQuota limits what a database stores. 0 removes the limit.
func (e *Edit) SetDatabaseQuota(name string, maxBytes int64) error {
	if err := e.CheckDatabase(name); err != nil {
		return err
	}
	return e.setQuota(catalog.DatabaseQuota(name), maxBytes)
}

// SetSourceQuota limits what a source stores. 0 removes the limit.
func (e *Edit) SetSourceQuota(name string, maxBytes int64) error {
	if err := e.actor.Can(Administer); err != nil {
		return err
	}
	if name == "" {
		return errs.New(errs.Meaning, "bad-name", "a quota needs the name of a source")
	}
	return e.setQuota(catalog.SourceQuota(name), maxBytes)
}

func (e *Edit) setQuota(q catalog.Quota, maxBytes int64) error {
	if maxBytes < 0 {
		return errs.New(errs.Meaning, "bad-limit", "a storage quota cannot be negative").WithHint("0 removes it")
	}
	if maxBytes != e.snap.MaxBytes(q) {
		e.records = append(e.records, q.Record(maxBytes))
	}
	return nil
}

// command returns what stores the edit. It fails if the databases change first, so no grant outlives its database.
func (e *Edit) command() (*catalog.WriteRecords, error) {
	cmd, err := e.policy.changes()
	cmd.Put, cmd.Expect = append(cmd.Put, e.records...), e.expected
	cmd.Versions = append(cmd.Versions,
		catalog.KindVersion{Kind: catalog.DatabaseKind, Version: e.snap.Records(catalog.DatabaseKind).Version()})
	return cmd, err
}
