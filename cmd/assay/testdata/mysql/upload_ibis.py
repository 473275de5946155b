from os import environ as env

import ibis
import pandas


def connect(database):
    return ibis.mysql.connect(
        host="127.0.0.1", port=int(env["DB_PORT"]), user=env["DB_USER"], password=env["MYSQL_PWD"], database=database,
        ssl={"ca": env["DB_CA"]}, ssl_mode=env["SSL_MODE"])


ids = range(0, 30_000, 3)
codes = pandas.DataFrame({"id": ids, "label": [f"code {i} of Müller's list" for i in ids]})

db = connect("assay")
joined = db.table("labs").select("id", "amount").join(ibis.memtable(codes), "id").cache()
print("joined:", joined.count().execute(), joined.id.sum().execute())
assert db.create_table("few", codes.head(7), temp=True).count().execute() == 7
sample = joined.sample(0.1).execute()
print("sampled:", "ok" if 700 < len(sample) == len(sample.merge(codes)) < 1300 else sample)

study = connect("study")
stored = study.create_table("uploaded", codes)
print("stored:", stored.count().execute(), stored.id.sum().execute())
print("replaced:", study.create_table("uploaded", codes.head(3), overwrite=True).count().execute())
