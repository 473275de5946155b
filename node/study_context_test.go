package node_test

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/assaydb/assay/node/schedule"
	"github.com/assaydb/assay/node/study"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/endpoint"
	"github.com/assaydb/assay/planner/sessions"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	savedjson "github.com/assaydb/assay/raft/jsontypes/saved"
	"github.com/assaydb/assay/raft/saved"
)

// withTwoStudies has dana and mo in the study a, for H1, and dana in the later b, for H2.
func (s site) withTwoStudies() (site, study.Spec) {
	s, spec := s.withStudy("(patient) PER SOURCE")
	s.sql("CREATE USER otto")
	spec.Cohort, spec.Hospitals = nil, []string{"H1"}
	s.startStudy("a", spec)
	second := spec
	second.Hospitals, second.Members = []string{"H2"}, []string{"dana"}
	s.startStudy("b", second)
	return s, spec
}

func (s site) putStudy(name string, spec study.Spec) study.View {
	s.Helper()
	_, err := s.studies().Put(s.ctx, name, spec, study.PutOptions{})
	s.must(err)
	v, err := s.studies().Get(s.ctx, name)
	s.must(err)
	return v
}

func (s site) startStudy(name string, spec study.Spec) {
	s.Helper()
	s.must(s.studies().Approve(s.as("sam").ctx, name, s.as("dana").putStudy(name, spec).Version))
}

// in chooses a study as the header Assay-Study does.
func (s site) in(name string) site {
	p, _ := access.PrincipalFrom(s.ctx)
	p.ActiveRoles = []string{access.StudyPrefix + name}
	s.ctx = access.WithPrincipal(s.ctx, p)
	return s
}

func (s site) putEndpoint(name, sql string) error {
	store, body := saved.Endpoints(s.node.NewAccessStore()), savedjson.Endpoint{SQL: sql, RunAs: savedjson.RunAsOwner}
	check := func(ctx context.Context) (access.StudyRef, error) { return endpoint.Check(ctx, s.node.Engine(), &body) }
	ref, err := store.TryAsOwner(s.ctx, name, saved.PutOptions{}, check)
	if err == nil {
		_, _, err = store.Put(s.ctx, name, body, saved.PutOptions{Study: ref})
	}
	return err
}

// asEndpoint returns the site with the rights of an endpoint's query.
func (s site) asEndpoint(name string) site {
	d, err := saved.Endpoints(s.node.NewAccessStore()).Lookup(name)
	s.must(err)
	s.ctx = access.WithPrincipal(s.ctx, d.Principal())
	return s
}

func (s site) expectStopped(sql string) {
	s.Helper()
	if a, err := s.try(planner.Request{SQL: sql}); err == nil {
		s.Errorf("%s still gives %q", sql, a.rows)
	}
}

func (s site) expectExposed(grantee, object, want string) {
	s.Helper()
	s.expect(fmt.Sprintf("SELECT DISTINCT through, identifier FROM assay.exposure WHERE grantee = '%s' AND object = '%s'",
		grantee, object), want, "")
}

// asOfLastRelease removes the notes that release 0.4 did not write.
func (s site) asOfLastRelease() {
	cmd := &catalog.WriteRecords{}
	for name := range s.node.Catalog().Snapshot().Records(catalog.SightKind).Prefix("studies/") {
		cmd.Put = append(cmd.Put, catalog.Record{Kind: catalog.SightKind, Name: name})
	}
	cmd.Put = append(cmd.Put, catalog.Record{Kind: catalog.AccessKind, Name: "role/spare", Body: `{"name":"spare"}`})
	s.must(s.node.NewAccessStore().Write(s.ctx, cmd))
}

func TestSavedObjectsStayInTheirStudy(t *testing.T) {
	s, spec := openQuietSite(t, nil).withTwoStudies()
	dana, otto := s.as("dana"), s.as("otto")
	const counts = " AS SELECT _source AS site, COUNT(*) AS n FROM labs GROUP BY 1"
	s.must(cmp.Or(dana.putEndpoint("first", rowsBySource), dana.in("b").putEndpoint("second", rowsBySource)))
	dana.sql("CREATE MATERIALIZED VIEW study_a.m"+counts, "CREATE SQL SECURITY DEFINER VIEW study_b.v"+counts,
		"CREATE VIEW study_b.plain"+counts)
	dana.in("b").sql("CREATE MATERIALIZED VIEW study_b.m" + counts)
	s.sql("CREATE SQL SECURITY DEFINER VIEW study_a.given"+counts, "CREATE DATABASE own", "GRANT ALL ON own.* TO dana")
	dana.sql("CREATE SQL SECURITY DEFINER VIEW own.v" + counts)
	s.sql("GRANT EXECUTE ON ENDPOINT first TO otto", "GRANT SELECT ON study_a.m TO otto", "GRANT SELECT ON own.v TO otto",
		"GRANT SELECT ON study_b.v TO otto", "GRANT SELECT ON labs TO dana")
	s.settle()

	dana.sql("REFRESH MATERIALIZED VIEW study_a.m", "REFRESH MATERIALIZED VIEW study_b.m")
	s.asEndpoint("first").expect(rowsBySource, "H1,4", "")
	s.asEndpoint("second").expect(rowsBySource, "H2,2", "")
	s.as("mo").expect("SELECT * FROM study_a.given", "H1,4", "")
	otto.expect("SELECT * FROM study_a.m", "H1,4", "")
	otto.expect("SELECT * FROM own.v", "H1,4", "")
	otto.expect("SELECT * FROM study_b.v", "H2,2", "")
	dana.expect("SELECT * FROM study_b.m", "H2,2", "")
	dana.expect("SELECT * FROM study_b.plain", "H2,2", "")
	s.expectExposed("otto", "first", "study_a,none")
	s.refuses("ALTER ENDPOINT first OWNER TO ana", "owner-gone")

	s.must(s.studies().End(dana.ctx, "a"))
	s.settle()
	s.asEndpoint("first").expectStopped(rowsBySource)
	otto.refuses("SELECT * FROM study_a.m", "study-ended")
	otto.refuses("SELECT * FROM own.v", "study-ended")
	for _, object := range []string{"first", "study_a.m", "own.v"} {
		s.expectExposed("otto", object, "")
	}
	if failing := schedule.FailingIn(s.node.Catalog().Snapshot()); len(failing) > 0 {
		t.Errorf("an ended study has failures: %v", failing)
	}

	s.must(s.studies().Remove(s.as("sam").ctx, "a"))
	s.startStudy("a", spec)
	s.asEndpoint("first").expectStopped(rowsBySource)

	// What was saved with the owner's own rights does not fall back on a study.
	s.must(dana.putEndpoint("own", rowsBySource))
	s.sql("REVOKE SELECT ON labs FROM dana")
	s.asEndpoint("own").expectStopped(rowsBySource)
}

func TestEarlierObjectsGetTheirOnlyStudy(t *testing.T) {
	s, spec := openQuietSite(t, nil).withTwoStudies()
	for _, user := range []string{"dana", "mo", "ana"} {
		body := savedjson.Endpoint{SQL: rowsBySource, RunAs: savedjson.RunAsOwner, Parameters: []savedjson.Parameter{}}
		_, _, err := saved.Endpoints(s.node.NewAccessStore()).Put(s.as(user).ctx, user, body, saved.PutOptions{})
		s.must(err)
	}
	s.sql("GRANT EXECUTE ON ENDPOINT dana TO otto")
	s.asOfLastRelease()

	check := func() {
		t.Helper()
		s.asEndpoint("mo").expect(rowsBySource, "H1,4", "")
		s.asEndpoint("ana").expect(rowsBySource, "H1,4 | H2,2", "")
		s.asEndpoint("dana").refuses(rowsBySource, "study-ambiguous")
	}
	check()
	s.sql("GRANT SELECT ON labs TO mo")
	spec.Hospitals = nil
	s.startStudy("c", spec)
	check()
	s.must(s.studies().End(s.as("dana").ctx, "a"))
	s.asEndpoint("mo").refuses(rowsBySource, "study-ended")
	s.asEndpoint("dana").refuses(rowsBySource, "study-ambiguous")

	// The owner of a granted endpoint chooses among the earlier studies, and changes nothing else.
	dana := s.as("dana")
	s.expectCode(dana.in("c").putEndpoint("dana", rowsBySource), "access-denied")
	s.expectCode(dana.in("b").putEndpoint("dana", "SELECT * FROM labs"), "access-denied")
	s.must(dana.in("b").putEndpoint("dana", rowsBySource))
	s.asEndpoint("dana").expect(rowsBySource, "H2,2", "")
}

func TestDatabaseChoosesTheStudy(t *testing.T) {
	s, _ := openQuietSite(t, nil).withTwoStudies()
	s.sql("GRANT SELECT ON labs TO dana")
	dana := s.as("dana")
	var session *sessions.State
	for _, step := range [][2]string{
		{"USE study_b", "H2,2"},
		{"USE study_a", "H1,4"},
		{"SET ROLE study_b", "H2,2"},
		{"SET ROLE ALL", "H1,4 | H2,2"},
		{"SET ROLE DEFAULT", "H1,4"},
		{"USE assay", "H1,4 | H2,2"},
	} {
		res, err := s.node.Engine().Query(dana.ctx, &planner.Request{SQL: step[0], Session: session})
		s.must(err)
		session = res.Session
		s.must(res.Close())
		if a, err := dana.try(planner.Request{SQL: rowsBySource, Session: session}); a.rows != step[1] {
			t.Errorf("after %s: %q, %v", step[0], a.rows, err)
		}
	}
	if a, err := dana.try(planner.Request{SQL: "SHOW DATABASES", Database: "study_a"}); !strings.Contains(a.rows, "study_b") {
		t.Errorf("the other study is not listed: %q, %v", a.rows, err)
	}

	job, err := planner.NewJobStatement(dana.in("b").ctx, s.node.Engine().Query,
		planner.Request{SQL: "CREATE TABLE study_b.t AS SELECT * FROM labs"})
	s.must(err)
	_, err = s.node.Engine().RunJob(dana.ctx, job)
	s.must(err)
	dana.expect("SELECT COUNT(*) FROM study_b.t", "2", "")

	dana.in("a").sql("CREATE TABLE study_a.t AS SELECT * FROM labs")
	dana.refuses("SELECT value FROM study_a.t UNION SELECT value FROM study_b.t", "mixed-studies")
	dana.refuses("SELECT COUNT(*) FROM labs JOIN study_b.t USING (patient)", "mixed-studies")
	dana.in("b").expect("SELECT COUNT(*) FROM labs JOIN study_b.t USING (patient)", "4", "")
}

func TestNothingWiderEntersAStudy(t *testing.T) {
	s, _ := openQuietSite(t, nil).withTwoStudies()
	dana, mo := s.as("dana"), s.as("mo")
	s.sql("GRANT steward TO mo", "CREATE ROW POLICY sane ON labs AS RESTRICTIVE USING (value + 1 > 0)")
	dana.sql("CREATE TABLE study_a.empty (patient TEXT, value DOUBLE)")
	const anyUnit = "/* assay_accept=mixed-units */ "
	dana.sql(anyUnit + "CREATE TABLE study_a.t AS SELECT patient, value FROM labs")
	mo.sql(anyUnit+"CREATE TABLE wide AS SELECT patient, value FROM labs", "CREATE TABLE study_a.mine AS SELECT * FROM wide",
		"INSERT INTO study_a.mine SELECT * FROM wide", "CREATE SQL SECURITY DEFINER VIEW lent AS SELECT patient, value FROM labs")
	for _, sql := range []string{
		"INSERT INTO study_a.t SELECT patient, value FROM labs",
		"INSERT INTO study_a.empty SELECT patient, value FROM labs",
		"INSERT INTO study_a.t SELECT * FROM study_a.mine",
		"INSERT INTO study_a.t SELECT * FROM lent",
		"INSERT INTO study_a.empty (value) SELECT COUNT(*) FROM assay.rejects",
		"SET STATEMENT assay_reveal_hidden = 1 FOR UPDATE study_a.t SET value = (SELECT MAX(value) FROM labs)",
		"CREATE OR REPLACE TABLE study_a.t AS SELECT patient, value FROM labs",
		"RENAME TABLE wide TO study_a.wide",
	} {
		t.Log(sql)
		mo.refuses(sql, "exceeds-study")
	}
	dana.refuses("SELECT * FROM study_a.mine", "unknown-table")

	mo.in("a").sql(anyUnit+"INSERT INTO study_a.t SELECT patient, value FROM labs", "INSERT INTO study_a.empty VALUES ('x', 1)")
	dana.expect("SELECT COUNT(*), MIN(LENGTH(patient)) FROM study_a.t", "8,32", "")
	s.expectExposed("dana", "study_a.t", "study_a,pseudonym")
	s.expectExposed("dana", "labs", "study_a,pseudonym | study_b,pseudonym")
}

func TestRefusedOwnerIsToldWhy(t *testing.T) {
	s, _ := openQuietSite(t, nil).withTwoStudies()
	s.must(s.as("mo").putEndpoint("counts", "SELECT COUNT(*) FROM labs"))
	s.sql("ALTER USER dana ACCOUNT LOCK")
	for user, want := range map[string]string{"ana": "must be a member of its study", "dana": "neither locked"} {
		_, err := s.try(planner.Request{SQL: "ALTER ENDPOINT counts OWNER TO " + user})
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "OWNER TO") {
			t.Errorf("%s: %v", user, err)
		}
	}
}
