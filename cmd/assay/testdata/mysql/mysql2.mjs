import { readFileSync } from "node:fs";
import mysql from "mysql2/promise";

const env = process.env;
const secure = env.DB_TLS === "true";
const account = { user: env.DB_USER, password: env.MYSQL_PWD, database: "assay" };
const db = await mysql.createConnection({
  ...account, host: "127.0.0.1", port: env.DB_PORT, ssl: secure && { ca: readFileSync(env.DB_CA) },
  rowsAsArray: true, dateStrings: true, supportBigNumbers: true,
});
const print = ([rows]) => console.log(rows.map((row) => row.map((v) => v ?? "NULL").join("\t")).join("\n"));

await db.changeUser(account); // as pools do
print(await db.query("SHOW TABLES"));
print(await db.query("SHOW COLUMNS FROM labs"));
console.log("---");
print(await db.execute(env.COUNT + " AND taken >= ?", [100, env.NOTE, new Date("2025-01-01T00:00:00Z")]));
console.log("---");
print(await db.query(env.ALL));
await db.end();
