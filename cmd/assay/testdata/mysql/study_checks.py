
# This follows the manual's steps, in the same session.
assert list(counts) == [10, 10, 10] and len(first) == 20 and first.value.median() == 94.5
assert len(rows) == 60 and (rows.value >= 5.7).all() and first.taken.iloc[0].strftime("%H:%M") == "06:16"
assert query("SELECT DISTINCT HOUR(taken) AS hour FROM labs").hour.tolist() == [6]
with warnings.catch_warnings(record=True) as raised:
    warnings.simplefilter("always")
    query("SELECT patient FROM labs WHERE patient LIKE 'P%'")
assert any("masked-column" in str(warning.message) for warning in raised), raised

try:
    refusal = query("SELECT AVG(value) FROM labs WHERE test = 'GLU'")
except Exception as error:
    refusal = error
assert "mixed-units" in str(refusal), refusal

assert list(patients.patients) == [10, 10, 10]
assert glucose.taken.min().execute().isoformat() == "2025-01-02T06:16:00"
try:
    refusal = glucose.value.mean().execute()
except Exception as error:
    refusal = error
assert "assay_accept" in str(refusal) and "mixed-units" in str(refusal), refusal
con.raw_sql("SET assay_accept = 'mixed-units, limits-as-values'").close()
assert glucose.value.mean().execute() > 0
assert "mixed-units" in [row[1] for row in con.raw_sql("SHOW RECENT WARNINGS").fetchall()]
