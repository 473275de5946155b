package config

import "testing"

func TestOrigins(t *testing.T) {
	for written, want := range map[string]string{
		"https://Lab.example:443/": "https://lab.example", "http://localhost:8080": "http://localhost:8080", "*": "*",
		"lab.example": "", "https://*.example": "", "https://lab.example/page": "", "null": "",
	} {
		var s Settings
		s.AllowedOrigins = []string{written}
		if err := s.checkSignIn(); (err != nil) != (want == "") || err == nil && s.Origins()[0] != want {
			t.Errorf("%s: got %q, %v", written, s.Origins(), err)
		}
	}
}
