package api

import (
	"encoding/json"
)

// MustMarshal encodes a value of a type that is known to be encodable. It panics otherwise.
func MustMarshal(v any) []byte {
	b, err := json.Marshal(v)
	if err != nil {
		panic("BUG: marshal: " + err.Error())
	}
	return b
}
