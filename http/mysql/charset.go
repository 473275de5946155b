package mysql

import (
	"github.com/assaydb/assay/http/mysql/protocol"
	"github.com/assaydb/assay/planner/sessions"
	"github.com/assaydb/assay/storage/schema"
)

// newSession starts with the character set of the login. The exception is the command-line clients: they announce
// latin1 whenever no locale is set, as in containers and cron jobs, and pass UTF-8 through unchanged.
func newSession(login *protocol.Login) *sessions.State {
	s := sessions.ForMySQL()
	if login.Charset == protocol.Latin1 && login.Program != "mysql" && login.Program != "mariadb" {
		s.Settings[sessions.ClientCharset] = schema.TextValue(sessions.Latin1)
		s.Settings[sessions.ResultCharset] = schema.TextValue(sessions.Latin1)
	}
	return s
}

// setSession makes a session current, along with its character sets.
func (c *connection) setSession(s *sessions.State) {
	c.session = s
	c.wire.Client = s.Settings[sessions.ClientCharset].S == sessions.Latin1
	c.wire.Results = s.Settings[sessions.ResultCharset].S == sessions.Latin1
}

func (c *connection) decode(text []byte) string { return c.wire.Client.Decode(string(text)) }
