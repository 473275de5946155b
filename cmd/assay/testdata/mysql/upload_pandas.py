import datetime
from os import environ as env

import pandas
import sqlalchemy


def connect(database):
    url = sqlalchemy.engine.URL.create(
        "mysql", env["DB_USER"], env["MYSQL_PWD"], "127.0.0.1", int(env["DB_PORT"]), database,
        {"charset": "utf8mb4", "ssl_ca": env["DB_CA"]})
    return sqlalchemy.create_engine(url, connect_args={"ssl_mode": env["SSL_MODE"]})


ids = range(0, 30_000, 3)
codes = pandas.DataFrame({"id": ids, "label": [f"code {i} of Müller's list" for i in ids]})

with connect("assay").connect() as db:  # pandas cannot create a temporary table itself
    db.exec_driver_sql("CREATE TEMPORARY TABLE codes (id BIGINT, label TEXT)")
    codes.to_sql("codes", db, if_exists="append", index=False)
    joined = pandas.read_sql("SELECT id, label FROM labs JOIN codes USING (id)", db)
    print("joined:", len(joined), joined.id.sum())
    sample = pandas.read_sql("SELECT id, label FROM labs JOIN codes USING (id) ORDER BY RAND() LIMIT 100", db)
    print("sampled:", "ok" if len(sample.merge(codes)) == 100 and sample.id.max() > 300 else sample)

study = connect("study")
codes.to_sql("frame", study)
stored = pandas.read_sql_table("frame", study)
print("stored:", len(stored), stored.id.sum())
codes.head(3).assign(at=datetime.time(8, 30)).to_sql("frame", study, if_exists="replace", method="multi")
print("replaced:", len(pandas.read_sql("SELECT * FROM frame WHERE `at` = TIME '08:30:00'", study)))
