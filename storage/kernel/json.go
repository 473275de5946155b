package kernel

import (
	"bytes"
	"encoding/json"
)

// AppendJSONString appends a text as a JSON string, leaving <, > and & alone.
func AppendJSONString[T string | []byte](dst []byte, s T) []byte {
	plain := true
	for i := range len(s) {
		plain = plain && s[i] >= ' ' && s[i] != '"' && s[i] != '\\' && s[i] < 0x7f
	}

	if plain {
		return append(append(append(dst, '"'), s...), '"')
	}

	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if err := e.Encode(string(s)); err != nil {
		panic("BUG: kernel: a text has no JSON form: " + err.Error())
	}
	return append(dst, bytes.TrimSuffix(b.Bytes(), []byte("\n"))...)
}
