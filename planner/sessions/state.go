package sessions

import (
	"maps"

	"github.com/assaydb/assay/storage/schema"
)

// State is a session. Names are in lower case. A nil *State is a session in which nothing was set.
type State struct {
	Settings  map[string]schema.Value // session variables that differ from the server's
	Variables map[string]schema.Value // user variables, none of them NULL
	Prepared  map[string]Prepared

	token string
}

// Prepared is a prepared statement. AnsiQuotes is fixed at PREPARE time.
type Prepared struct {
	Text       string
	AnsiQuotes bool
}

// Token returns the encoded state. It is empty until Pack is called.
func (s *State) Token() string { return s.token }

// Clone returns a mutable copy with non-nil maps.
func (s *State) Clone() *State {
	out := &State{
		Settings:  map[string]schema.Value{},
		Variables: map[string]schema.Value{},
		Prepared:  map[string]Prepared{},
	}
	if s != nil {
		maps.Copy(out.Settings, s.Settings)
		maps.Copy(out.Variables, s.Variables)
		maps.Copy(out.Prepared, s.Prepared)
	}
	return out
}

// SetVariable assigns a user variable. Assigning NULL deletes it.
func (s *State) SetVariable(name string, v schema.Value) {
	if delete(s.Variables, name); !v.Null {
		s.Variables[name] = v
	}
}
