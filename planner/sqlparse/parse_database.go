package sqlparse

import (
	"strings"

	"github.com/assaydb/assay/storage/bytesize"
)

// PutDatabase is CREATE DATABASE and ALTER DATABASE.
type PutDatabase struct {
	accessHead
	Create   bool
	Name     string
	MaxBytes *int64   // nil leaves the quota as it is
	Ignored  []string // clauses that have no effect here
}

func (*PutDatabase) statement() {}

// DropDatabase is DROP DATABASE.
type DropDatabase struct {
	accessHead
	Name string
}

func (*DropDatabase) statement() {}

// AlterSource sets the storage quota of a source.
type AlterSource struct {
	accessHead
	Name     string
	MaxBytes int64
}

func (*AlterSource) statement() {}

// putDatabase reads a name and then, in any order, a quota and MySQL's options:
//
//	[DEFAULT] CHARACTER SET | CHARSET | COLLATE | ENCRYPTION | COMMENT [=] value
func (p *accessParser) putDatabase(create bool) Statement {
	n := &PutDatabase{Create: create, Name: p.subject(p.name())}
	for more := !create || !p.done(); more; more = !p.done() {
		p.accept("DEFAULT")
		clause := strings.Replace(strings.ToUpper(p.src.RawAt(p.at)), "CHARACTER", "CHARACTER SET", 1)
		if !p.accept("CHARACTER SET", "CHARSET", "COLLATE", "ENCRYPTION", "COMMENT") {
			n.MaxBytes = new(p.storageQuota())
			continue
		}

		p.accept("=")
		switch strings.ToLower(p.name()) {
		case "utf8mb4", "utf8mb4_bin", "n": // true of every database
		default:
			n.Ignored = append(n.Ignored, clause)
		}
	}
	return n
}

// storageQuota reads WITH MAX_STORAGE_BYTES [=] number | 'size'.
func (p *accessParser) storageQuota() int64 {
	p.expect("WITH MAX_STORAGE_BYTES")
	p.accept("=")
	if !strings.HasPrefix(p.src.RawAt(p.at), "'") {
		return p.count()
	}
	n, err := bytesize.Parse(p.text())
	if err != nil {
		p.reject("a number of bytes, or a size such as '10GB'")
	}
	return n
}

// allTables accepts *.*, database.*, and * for the current database.
func (p *accessParser) allTables() bool {
	on := TableName{Pos: p.pos(), Name: "*"}
	switch {
	case p.accept("* . *"):
		return true
	case p.src.RawAt(p.at+1) == "." && p.src.RawAt(p.at+2) == "*":
		on.Database = p.name()
		p.expect(". *")
	case !p.accept("*"):
		return false
	}
	p.common.on = on
	return true
}
