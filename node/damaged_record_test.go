package node_test

import (
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/raft/catalog"
)

// damageRecord replaces a record with the beginning of its body.
func (s site) damageRecord(kind, name string) {
	s.Helper()
	cat := s.node.NewAccessStore().Catalog()
	body, exists := cat.Snapshot().Records(kind).Get(name)
	if !exists {
		s.Fatalf("there is no %s %q", kind, name)
	}
	_, err := cat.Propose(s.ctx, &catalog.WriteRecords{Put: []catalog.Record{{Kind: kind, Name: name, Body: body[:5]}}})
	s.must(err)
}

func (s site) loadMeetsDamage(table, csv string) {
	s.Helper()
	req := &ingest.Request{Table: table, Source: "H1", Period: "2025-02", Body: strings.NewReader(csv)}
	_, err := s.node.Loader().Load(s.ctx, req)
	s.expectCode(err, "bad-record")
}

func TestDamagedRecordOfANameOpensNoTable(t *testing.T) {
	const create, file = "CREATE TABLE labs (patient TEXT, n INT)", "patient,n\nP1,1\n"
	const protected = create + " SUBJECT (patient) PER SOURCE PROTECTED"
	s := openQuietSite(t, nil)
	s.sql(protected, "DROP TABLE labs", "CREATE TABLE other (patient TEXT)")
	s.damageRecord(catalog.VacatedKind, "labs")

	s.loadMeetsDamage("labs", file)
	for _, sql := range []string{
		create, create + " SUBJECT (patient) PER SOURCE", "CREATE TABLE LABS LIKE other",
		"CREATE TABLE labs AS SELECT 'P1' AS patient", "RENAME TABLE other TO labs", "ALTER TABLE other RENAME TO labs",
	} {
		s.refuses(sql, "bad-record")
	}

	s.expect(protected, "", "protection-inherited")
	s.sql("DROP TABLE labs")
	s.deliver("labs", "H1", "2025-01", file)
	if labs, _ := s.node.NewAccessStore().Catalog().Snapshot().Table("labs"); !labs.ObeysOptOuts() {
		t.Errorf("after the repair, a new table gets %+v", labs.Traits)
	}
}

func TestNewKeyReplacesADamagedFootprint(t *testing.T) {
	s := openQuietSite(t, nil)
	s.sql("CREATE TABLE k (id TEXT, n INT, PRIMARY KEY (id))")
	s.deliver("k", "H1", "2025-01", "id,n\nR1,1\n")

	cat := s.node.NewAccessStore().Catalog()
	table, _ := cat.Snapshot().Table("k")
	damage := &catalog.Supersede{
		Commands:   []catalog.Command{&catalog.SetReplicas{N: 2}}, // any change will carry it
		Footprints: []catalog.Document{{Name: "H1\n2025-01", Body: "{"}},
	}
	damage.Moves.Rows.Change.Table = table.ID
	_, err := cat.Propose(s.ctx, damage)
	s.must(err)

	s.loadMeetsDamage("k", "id,n\nR1,2\n")
	s.sql("ALTER TABLE k DROP PRIMARY KEY", "ALTER TABLE k ADD PRIMARY KEY (id)")
	s.deliver("k", "H1", "2025-02", "id,n\nR1,2\n")
	s.expect("SELECT n FROM k", "2", "")
}

func TestDamagedExtractCanBeRemoved(t *testing.T) {
	s, _ := openQuietSite(t, nil).withStudy("(patient) PER SOURCE")
	s.must(s.as("sam").approve())
	dana := s.as("dana")
	for _, name := range []string{"x", "x_y"} {
		_, err := s.studies().Keep(dana.ctx, "g", name)
		s.must(err)
	}
	s.damageRecord(catalog.ExtractKind, "g/x")

	_, err := s.studies().Extracts(dana.ctx, "g")
	s.expectCode(err, "bad-record")
	s.must(s.studies().RemoveExtract(dana.ctx, "g", "x"))
	dana.refuses("SELECT * FROM study_g.extract_x_labs", "unknown-table")
	dana.sql("SELECT * FROM study_g.extract_x_y_labs")
	if left, err := s.studies().Extracts(dana.ctx, "g"); len(left) != 1 {
		t.Errorf("%d extracts are left: %v", len(left), err)
	}
}
