import sys
from datetime import date, datetime
from decimal import Decimal
from os import environ as env

import pyodbc

tls = {"SSLCA": env["DB_CA"]} if env["DB_TLS"] == "true" else {}
db = pyodbc.connect(Driver=env["DRIVER"], Server="127.0.0.1", Port=env["DB_PORT"], Database="assay",
                    UID=env["DB_USER"], PWD=env["MYSQL_PWD"], SSLMODE=env["SSL_MODE"], **tls)
db.setencoding("utf-8")
cursor = db.cursor()

print(*(table.table_name for table in cursor.tables()))
for column in cursor.columns("labs"):
    print(column.column_name, column.type_name)

cursor.execute(env["COUNT"] + " AND amount > ? AND taken >= ? AND born < ?",
               100, env["NOTE"], Decimal("-500.0001"), datetime(2025, 1, 1), date(1916, 1, 1))
print("---", cursor.fetchval(), "---", sep="\n")
sys.stdout.writelines(
    f"{key}\t{big}\t{amount!s}\t{taken.isoformat(' ', 'microseconds')}\t{born!s}\t{'NULL' if note is None else note}\n"
    for key, big, amount, taken, born, note in cursor.execute(env["ALL"]))
