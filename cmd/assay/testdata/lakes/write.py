"""Writes the test tables with real writers: `python write.py delta` (deltalake), `python write.py iceberg` (pyiceberg).

Each archive holds a table and, in expected.parquet, the rows that its writer reads from it.
"""
import datetime, decimal, os, shutil, sys, tempfile
import pyarrow as pa, pyarrow.parquet as pq

HOSPITALS = ["Universitätsklinikum Köln", "a/b=c %", "007", None]


def rows(start):
    ids = range(start, start + 12)
    return pa.table({
        "n": pa.array(ids, pa.int32()),
        "hospital": [HOSPITALS[i % 4] for i in ids],
        "taken": pa.array([datetime.datetime(2025, 1, 1 + start // 12, 8, 30)] * 12, pa.timestamp("us", "UTC")),
        "value": pa.array([decimal.Decimal(i) / 4 for i in ids], pa.decimal128(6, 2)),
        "low": [i * 10 for i in ids],
        "high": [i * 100 for i in ids],
        "note": [f"note {i}" for i in ids],
    })


def delta(root):
    from deltalake import DeltaTable, write_deltalake
    at = root + "/labs"
    write_deltalake(at, rows(0).drop(["note"]), partition_by=["hospital", "taken"])
    DeltaTable(at).delete("n = 1")
    DeltaTable(at).create_checkpoint()
    os.remove(at + "/_delta_log/" + "0" * 20 + ".json")
    write_deltalake(at, rows(12), mode="append", schema_mode="merge")
    DeltaTable(at).update({"low": "-1"}, predicate="n = 2")
    return DeltaTable(at).to_pyarrow_table()


def iceberg(root):
    from pyiceberg.catalog.sql import SqlCatalog
    from pyiceberg.types import DecimalType, LongType, StringType
    catalog = SqlCatalog("test", uri="sqlite:///:memory:", warehouse="file://" + root)
    catalog.create_namespace("db")
    t = catalog.create_table("db.labs", rows(0).schema, location=f"file://{root}/labs")
    pq.write_table(rows(24), root + "/labs/imported.parquet")
    t.add_files([f"file://{root}/labs/imported.parquet"])
    t.update_spec().add_identity("hospital").commit()
    t.append(rows(0))
    t.delete("n = 1")
    t.update_schema().rename_column("low", "minimum").delete_column("note").commit()
    t.update_schema().add_column("note", StringType()).commit()
    t.update_schema().update_column("n", LongType()).update_column("value", DecimalType(24, 2)).commit()
    t.append(rows(12).rename_columns({"low": "minimum"}).cast(t.schema().as_arrow()))
    return t.scan().to_arrow()


with tempfile.TemporaryDirectory() as root:
    pq.write_table({"delta": delta, "iceberg": iceberg}[sys.argv[1]](root), root + "/expected.parquet")
    shutil.make_archive(sys.argv[1], "zip", root)
