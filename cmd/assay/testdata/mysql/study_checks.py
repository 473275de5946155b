
# This follows the manual's steps, in the same session.
assert list(counts.patients) == [10, 10, 10] and len(first) == 20 and first.value.median() == 94.5
assert len(rows) == 60 and (rows.value >= 5.7).all() and rows._subject.nunique() == 30
assert "masked-column" in [warning["code"] for warning in warnings], warnings

try:
    refusal = glucose.value.mean().execute()
except Exception as error:
    refusal = error
assert "assay_accept" in str(refusal) and "mixed-units" in str(refusal), refusal
con.raw_sql("SET assay_accept = 'mixed-units, limits-as-values'").close()
assert glucose.value.mean().execute() > 0
assert "mixed-units" in [row[1] for row in con.raw_sql("SHOW RECENT WARNINGS").fetchall()]
