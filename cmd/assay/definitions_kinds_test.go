package main_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/cmd/repocheck"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// Whatever somebody decides must be in an export, and the round trip of testdata/definitions must hold an example.
func TestEveryKindOfDefinitionIsExported(t *testing.T) {
	roundTrip := repocheck.ReadText(t, "testdata/definitions/round_trip.txtar")
	for k := range catalog.AllKinds() {
		if decided := k.Class == catalog.Rule || k.Class == catalog.Definition; decided && k.Export == "" {
			t.Errorf("export the kind %q in internal/definitions, and say so in its row of the table of kinds", k.Name)
		}
		for name := range strings.FieldsSeq(k.Export) {
			if !strings.Contains(roundTrip, "grep '^kind: "+name+"$'") {
				t.Errorf("the round trip does not check that the kind %q is exported", name)
			}
		}
	}
}

// TestEveryFieldOfADefinitionIsExported notices a new setting of an existing kind.
func TestEveryFieldOfADefinitionIsExported(t *testing.T) {
	const holdings = " Holdings Roles Grants Limits RolesUntil Revoked LocalRoles Definitions"
	for value, considered := range map[any]string{
		new(schema.Table): "ID Name Version Columns PartitionBy SortBy Codec NextColumn Inferred Policy Attached View " +
			"Traits Database Owner Private Reference Definer Summary Held Subject Untraced Release Study Cleared ForStewards " +
			"Protection Protected ProtectedAt Retyped Revealing WasNumeric CopyOf FromProtected Patients OptOutList Key " +
			"Origin Provenance Originals Hospitals ViaStudy Recorded Unknown HasTotals CarriesSources Results Personal " +
			"VirtualNames Zone",
		new(access.User): "ID Name PasswordHash External Certificate Disabled Attributes ValidUntil " +
			"Email SecondFactor" + holdings,
		new(access.Role):      "Name Builtin RequireSSO Study" + holdings,
		new(access.Grant):     "Right Table Columns Sources OwnSources Database Below Closed Stated",
		new(access.RowPolicy): "Name Table Conditions Audience To Except Restrictive Using Reads",
		new(access.Mask):      "Name Table Column Masking Method Length Label Keyed Audience To Except PerSource",
	} {
		typ := reflect.TypeOf(value).Elem()
		for _, f := range reflect.VisibleFields(typ) {
			if !slices.Contains(strings.Fields(considered), f.Name) {
				t.Errorf("%s has a new field %s: make internal/definitions export it, then list it here", typ, f.Name)
			}
		}
	}
}
