package admission_test

import (
	"context"
	"errors"
	"testing"

	"github.com/assaydb/assay/planner/admission"
)

func TestGateKeepsPlacesForOtherUsers(t *testing.T) {
	impatient, cancel := context.WithCancel(t.Context())
	cancel()
	gate, entered := admission.NewGate(16), ""
	for _, user := range "aaaaaaaaaaaabbcde" {
		if _, err := gate.Enter(impatient, string(user)); err == nil {
			entered += string(user)
		}
	}
	if entered != "aaaaaaaaabcd" {
		t.Errorf("the gate has admitted %s", entered)
	}
}

func TestWorkThatTurnsLongLeavesTheReserve(t *testing.T) {
	q := admission.New(admission.Limits{Running: 4, Busy: func() error { return errors.New("busy") }})
	var permits []*admission.Permit
	for range 10 {
		p, err := q.Acquire(t.Context(), "a", true)
		if err != nil {
			t.Fatal(err)
		}
		if len(permits) >= 3 {
			if _, err := q.Acquire(t.Context(), "a", true); err == nil {
				t.Error("the reserve has grown")
			}
		}
		p.MakeLong()
		permits = append(permits, p)
	}
	for _, p := range permits {
		p.Release()
	}
	if all, long := q.InUse(); all+long != 0 {
		t.Errorf("%d permits are left, %d of them long", all, long)
	}
}
