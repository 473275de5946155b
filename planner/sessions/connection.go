package sessions

import (
	"cmp"
	"strings"

	"github.com/assaydb/assay/storage/schema"
)

// What a MySQL server knows about a connection is kept among the settings, so every release can read the token.
const (
	DialectSetting = "show_create_dialect"   // "mysql", or absent
	ClientCharset  = "character_set_client"  // Latin1, or absent
	ResultCharset  = "character_set_results" // likewise

	activeRoles     = "active roles"     // separated by slashes, which no name contains
	allRoles        = "all roles"        // see ChoseAllRoles
	currentDatabase = "current database" // absent for assay
	preparedIn      = "database of "     // followed by the name of a prepared statement; likewise
	inTransaction   = "in_transaction"
	snapshotIndex   = "transaction snapshot"
	snapshotSeal    = "transaction seal"
	changedRows     = "transaction changed rows"
	readOnly        = "transaction read only" // overrides the variable transaction_read_only
)

// Latin1 is the only character set of a connection besides UTF-8.
const Latin1 = "latin1"

// ForMySQL returns the session that a connection over MySQL's protocol starts with.
func ForMySQL() *State {
	return &State{Settings: map[string]schema.Value{DialectSetting: schema.TextValue("mysql")}}
}

// MySQLDialect reports whether tables are described in MySQL's terms.
func (s *State) MySQLDialect() bool { return s != nil && s.Settings[DialectSetting].S == "mysql" }

// Database returns the choice of USE.
func (s *State) Database() string { return s.database(currentDatabase) }

// SetDatabase stores what Database returns.
func (s *State) SetDatabase(name string) { s.setDatabase(currentDatabase, name) }

// PreparedIn returns the database that was current at a PREPARE. As in MySQL, a later USE does not move the statement.
func (s *State) PreparedIn(statement string) string {
	return s.database(preparedIn + strings.ToLower(statement))
}

// SetPreparedIn stores what PreparedIn returns.
func (s *State) SetPreparedIn(statement, database string) {
	s.setDatabase(preparedIn+strings.ToLower(statement), database)
}

func (s *State) database(setting string) string {
	if s == nil {
		return schema.DefaultDatabase
	}
	return cmp.Or(s.Settings[setting].S, schema.DefaultDatabase)
}

func (s *State) setDatabase(setting, name string) {
	delete(s.Settings, setting)
	if name != "" && !strings.EqualFold(name, schema.DefaultDatabase) {
		s.Settings[setting] = schema.TextValue(strings.ToLower(name))
	}
}

// ActiveRoles returns the choice of SET ROLE, or nil for all roles.
func (s *State) ActiveRoles() []string {
	if s != nil {
		if v, ok := s.Settings[activeRoles]; ok {
			return strings.Split(v.S, "/")
		}
	}
	return nil
}

// ChoseAllRoles reports whether a member has said SET ROLE ALL, after which no database chooses a study.
func (s *State) ChoseAllRoles() bool {
	_, chose := s.Settings[allRoles]
	return chose
}

// ChooseAllRoles makes ChoseAllRoles true until the next SetActiveRoles.
func (s *State) ChooseAllRoles() { s.Settings[allRoles] = schema.BoolValue(true) }

// SetActiveRoles stores what ActiveRoles returns.
func (s *State) SetActiveRoles(roles []string) {
	delete(s.Settings, activeRoles)
	delete(s.Settings, allRoles)
	if roles != nil {
		s.Settings[activeRoles] = schema.TextValue(strings.Join(roles, "/"))
	}
}

// Autocommit reports the variable autocommit. Writes are committed at once in either case.
func (s *State) Autocommit() bool { return s.number("autocommit", 1) != 0 }

// InTransaction reports whether BEGIN, or a write without autocommit, has opened a transaction.
func (s *State) InTransaction() bool { return s.number(inTransaction, 0) != 0 }

// Transactional reports whether the client expects to end its statements with COMMIT or ROLLBACK.
func (s *State) Transactional() bool { return s.InTransaction() || !s.Autocommit() }

// ReadOnly reports whether the client has asked for writes to be refused.
func (s *State) ReadOnly() bool { return s.number(readOnly, s.number("transaction_read_only", 0)) != 0 }

// ChangedRows reports whether the open transaction has changed rows.
func (s *State) ChangedRows() bool { return s.number(changedRows, 0) != 0 }

// Snapshot names what a transaction reads.
type Snapshot struct {
	Index uint64 // in the catalog; the zero Snapshot is always the newest
	Seal  uint64 // if not 0, the two fields are the halves of an encrypted index
}

// Snapshot returns what the open transaction reads.
func (s *State) Snapshot() Snapshot {
	return Snapshot{uint64(s.number(snapshotIndex, 0)), uint64(s.number(snapshotSeal, 0))}
}

// Begin opens a transaction.
func (s *State) Begin(reads Snapshot) {
	s.setNumber(inTransaction, 1)
	s.setNumber(snapshotIndex, int64(reads.Index))
	if delete(s.Settings, snapshotSeal); reads.Seal != 0 {
		s.setNumber(snapshotSeal, int64(reads.Seal))
	}
}

// SetReadOnly sets the access mode until the end of the open or next transaction.
func (s *State) SetReadOnly(on bool) {
	if s.setNumber(readOnly, 0); on {
		s.setNumber(readOnly, 1)
	}
}

// EndTransaction forgets the open transaction.
func (s *State) EndTransaction() {
	for _, name := range []string{inTransaction, snapshotIndex, snapshotSeal, changedRows, readOnly} {
		delete(s.Settings, name)
	}
}

// AfterWrite returns the session after rows were changed. A transaction gives up its snapshot to see the change.
func (s *State) AfterWrite() *State {
	if !s.Transactional() {
		return s
	}
	next := s.Clone()
	next.Begin(Snapshot{})
	next.setNumber(changedRows, 1)
	return next
}

func (s *State) number(name string, absent int64) int64 {
	if s != nil {
		if v, ok := s.Settings[name]; ok {
			return v.I
		}
	}
	return absent
}

func (s *State) setNumber(name string, n int64) {
	s.Settings[name] = schema.IntValue(schema.TypeInt64, n)
}
