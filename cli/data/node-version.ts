// The commands that open databases need a newer Node than the others.

/** Throws unless this Node has node:sqlite. Call it before importing a module that uses `NodeSql`. */
export async function requireNodeSqlite(): Promise<void> {
  await import("node:sqlite").catch(() => {
    throw new Error(
      `This command needs Node 22.13 or newer, for node:sqlite; this is Node ${process.versions.node}. Nothing was changed.`,
    );
  });
}
