import gc
import sys
import warnings
from os import environ as env

import pandas
import sqlalchemy

gc.disable()  # it would scan the growing result again and again
warnings.simplefilter("error", sqlalchemy.exc.SAWarning)
url = sqlalchemy.engine.URL.create(
    "mysql", env["DB_USER"], env["MYSQL_PWD"], "127.0.0.1", int(env["DB_PORT"]), "assay", {"charset": "utf8mb4"})
if env["DB_TLS"] == "true":
    url = url.update_query_dict({"ssl_ca": env["DB_CA"]})
engine = sqlalchemy.create_engine(url, connect_args={"ssl_mode": env["SSL_MODE"]})

schema = sqlalchemy.inspect(engine)
print(*schema.get_table_names())
for column in schema.get_columns("labs"):
    print(column["name"], repr(column["type"]))

with engine.connect() as db:  # mysqlclient does not speak the binary protocol
    db.exec_driver_sql("PREPARE s FROM %s", (env["COUNT"],))
    count = pandas.read_sql("EXECUTE s USING %s, %s", db, params=(100, env["NOTE"]))
print("---", count.iat[0, 0], "---", sep="\n")
frame = pandas.read_sql(env["ALL"], engine, coerce_float=False)
frame.to_csv(sys.stdout, sep="\t", na_rep="NULL", header=False, index=False)
