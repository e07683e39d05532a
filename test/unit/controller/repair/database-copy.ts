/** A backup of the disk of a controller. */

import type { Cluster } from "../../../harness/controller/cluster.ts";

/**
 * Copies the database of a controller. The returned function stops the controller and puts the copy
 * back.
 */
export function copyDatabase(cluster: Cluster, id: number): () => void {
  const sql = cluster.database(id);
  const names = sql.all("SELECT name FROM sqlite_schema WHERE type = 'table'");
  const tables = names.map(({ name }) => ({ name, rows: sql.all(`SELECT * FROM ${name}`) }));
  return () => {
    cluster.kill(id);
    for (const { name, rows } of tables) {
      sql.exec(`DELETE FROM ${name}`);
      for (const values of rows.map(Object.values)) {
        sql.exec(`INSERT INTO ${name} VALUES (${values.map(() => "?")})`, ...values);
      }
    }
  };
}
