package server

import (
	"strings"
	"testing"
)

func TestRouteNeedsItsFields(t *testing.T) {
	for want, forget := range map[string]func(*route){
		"rights":        func(rt *route) { rt.rule = nil },
		"auditing":      func(rt *route) { rt.audit = 0 },
		"request type":  func(rt *route) { rt.request = nil },
		"response type": func(rt *route) { rt.responses[0].body = rawBody(jsonMedia) },
	} {
		rt := healthHandlers{}.routes()[0]
		forget(&rt)
		if err := rt.validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("without %s: %v", want, err)
		}
	}
}
