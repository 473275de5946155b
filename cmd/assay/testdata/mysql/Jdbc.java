import java.io.*;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.sql.*;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Objects;

class Jdbc {
    public static void main(String[] args) throws Exception {
        var env = System.getenv();
        var url = "jdbc:mariadb://127.0.0.1:" + env.get("DB_PORT") + "/assay?useServerPrepStmts=true"
            + (env.get("DB_TLS").equals("true") ? "&useSsl=true&serverSslCert=" + env.get("DB_CA") : "");

        try (var db = DriverManager.getConnection(url, env.get("DB_USER"), env.get("MYSQL_PWD"));
             var out = new PrintWriter(System.out, false, StandardCharsets.UTF_8)) {
            for (var r = db.getMetaData().getTables("assay", null, "%", null); r.next();) {
                out.println(r.getString("TABLE_NAME"));
            }
            for (var r = db.getMetaData().getColumns("assay", null, "labs", "%"); r.next();) {
                out.println(r.getString("COLUMN_NAME") + " " + r.getString("TYPE_NAME"));
            }

            var count = db.prepareStatement(env.get("COUNT") + " AND amount > ? AND taken >= ? AND born < ?");
            count.setInt(1, 100);
            count.setString(2, env.get("NOTE"));
            count.setBigDecimal(3, new BigDecimal("-500.0001"));
            count.setTimestamp(4, Timestamp.valueOf("2025-01-01 00:00:00"));
            count.setDate(5, Date.valueOf("1916-01-01"));
            for (var r = count.executeQuery(); r.next();) {
                out.println("---\n" + r.getLong(1) + "\n---");
            }

            var micros = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSSSSS");
            var all = db.prepareStatement(env.get("ALL"));
            all.setFetchSize(1000);
            for (var r = all.executeQuery(); r.next();) {
                out.println(r.getObject(1) + "\t" + r.getObject(2) + "\t" + r.getObject(3) + "\t"
                    + micros.format(r.getObject(4, LocalDateTime.class)) + "\t" + r.getObject(5) + "\t"
                    + Objects.toString(r.getObject(6), "NULL"));
            }
        }
    }
}
