package mysql

import (
	"context"
	"math"

	"github.com/assaydb/assay/http/mysql/protocol"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/quota"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
)

// maxStatements is MySQL's default for max_prepared_stmt_count, which drivers size their caches by.
const maxStatements = 16382

// statement is a prepared statement. Each execution plans it anew, with the tables and rights of that moment.
type statement struct {
	sql      string
	dialect  sqlparse.Dialect
	database string // current when it was prepared
	params   protocol.Params
	err      error // from long data, which has no response of its own
}

// size estimates the memory of a statement without its long data.
func (s *statement) size() int { return 128 + len(s.sql) + 2*s.params.Count }

// statementCache holds a connection's prepared statements.
type statementCache struct {
	reservation // for the statements and their long data
	byID        map[uint32]*statement
	lastID      uint32
}

func (c *connection) prepare(ctx context.Context, sql string) error {
	respond := func(res *planner.Result, _ *quota.Account) error {
		params, fields := res.Params, res.Fields
		if max(params, len(fields)) > math.MaxUint16 {
			return newError(errs.Limit, "too-many-parameters", 1390, "the limit is %d", math.MaxUint16)
		}
		s := &statement{sql: sql, database: c.session.Database(), params: protocol.Params{Count: params}}
		s.dialect = c.dialect()
		id, err := c.prepared.add(s)
		if err == nil {
			c.wire.Prepared(id, params, fields, c.status(), originsOf(res)...)
		}
		return err
	}

	if load, err := sqlparse.ParseLoadData(sql); load != nil || err != nil { // drivers then send it as text
		return newError(errs.Meaning, "unsupported-statement", 1295, "send LOAD DATA as a plain statement")
	}
	return c.query(ctx, &planner.Request{SQL: sql, Describe: true}, respond)
}

func (c *connection) execute(ctx context.Context, id uint32, body []byte) error {
	s, err := c.prepared.find(id)
	if err != nil {
		return err
	}
	defer c.prepared.dropLongData(s)

	params, err := s.params.Decode(body, c.zone(), c.wire.Client)
	if s.err != nil {
		return s.err
	} else if err != nil {
		return err
	}
	req := &planner.Request{SQL: s.sql, Params: params, Database: s.database, Dialect: s.dialect}
	return c.run(ctx, req, protocol.Binary)
}

func (c *connection) listFields(ctx context.Context, table string) error {
	req := &planner.Request{SQL: "SELECT * FROM " + quoteName(table), Describe: true}
	return c.query(ctx, req, func(res *planner.Result, _ *quota.Account) error {
		c.wire.FieldList(res.Fields, c.status(), originsOf(res)...)
		return nil
	})
}

func (c *statementCache) add(s *statement) (id uint32, err error) {
	if len(c.byID) >= maxStatements || c.bytes+s.size() > maxCommandBytes {
		return 0, newError(errs.Limit, "too-many-statements", 1461,
			"a connection holds at most %d, of %d bytes in all", maxStatements, maxCommandBytes)
	}
	if err := c.grow(s.size()); err != nil {
		return 0, err
	}
	if c.byID == nil {
		c.byID = map[uint32]*statement{}
	}

	c.lastID++
	c.byID[c.lastID] = s
	return c.lastID, nil
}

func (c *statementCache) find(id uint32) (*statement, error) {
	if s := c.byID[id]; s != nil {
		return s, nil
	}
	return nil, newError(errs.NotFound, "unknown-statement", 1243, "this connection has no statement %d", id)
}

func (c *statementCache) addLongData(id uint32, body []byte) {
	switch s := c.byID[id]; {
	case s == nil || s.err != nil:
	case c.bytes+len(body) > maxCommandBytes:
		s.err = newError(errs.TooLarge, "packet-too-large", 1153, "parameters may have %d bytes", maxCommandBytes)
	default:
		if s.err = c.grow(len(body)); s.err == nil {
			reserved := s.params.LongBytes() + len(body)
			s.err = s.params.AddLongData(body)
			c.shrink(reserved - s.params.LongBytes())
		}
	}
}

func (c *statementCache) dropLongData(s *statement) {
	c.shrink(s.params.LongBytes())
	s.params.Reset()
	s.err = nil
}

func (c *statementCache) reset(id uint32) error {
	s, err := c.find(id)
	if err == nil {
		c.dropLongData(s)
	}
	return err
}

func (c *statementCache) remove(id uint32) {
	if s := c.byID[id]; s != nil {
		c.shrink(s.size() + s.params.LongBytes())
		delete(c.byID, id)
	}
}
