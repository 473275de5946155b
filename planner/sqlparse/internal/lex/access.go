package lex

// IsAccessStatement reports whether the tokens so far begin a statement about users and their rights. In those, @
// separates a name from a host instead of starting a variable.
func (s *Source) IsAccessStatement() bool {
	word := func(i int) string {
		if i >= len(s.Tokens) {
			return ""
		}
		return s.UpperWord(s.Tokens[i])
	}

	switch word(0) {
	case "GRANT", "REVOKE", "KILL":
		return true
	case "CREATE", "ALTER", "DROP":
		noun := word(1)
		if noun == "OR" {
			noun = word(3)
		}
		return noun == "USER" || noun == "ROLE" || noun == "NETWORK" || noun == "ROW" || noun == "POLICY" ||
			noun == "MASK" || noun == "DATABASE" || noun == "SCHEMA" || noun == "SOURCE"
	case "SHOW":
		switch word(1) {
		case "GRANTS", "USERS", "ROLES", "ROW", "POLICIES", "MASKS", "NETWORKS":
			return true
		}
	case "SET":
		return word(1) == "PASSWORD" || word(1) == "ROLE" || word(1) == "DEFAULT" && word(2) == "ROLE"
	case "EXPLAIN":
		return word(1) == "ACCESS" && (word(2) == "FOR" || word(2) == "ON")
	case "FLUSH":
		return word(1) == "PRIVILEGES"
	}
	return false
}
