// The commands that open databases need a newer Node than the others.

/** Returns node:sqlite; undefined before Node 22.13. */
export function loadNodeSqlite(): typeof import("node:sqlite") | undefined {
  const { emitWarning } = process;
  // Node 22 warns that the module is experimental, which an operator can do nothing about.
  process.emitWarning = () => undefined;
  const sqlite = process.getBuiltinModule?.("node:sqlite");
  process.emitWarning = emitWarning;
  return sqlite;
}

/**
 * Throws unless this Node has node:sqlite. Call it before importing a module that uses `NodeSql`.
 */
export function requireNodeSqlite(): void {
  if (loadNodeSqlite() !== undefined) return;
  throw new Error(
    `This command needs Node 22.13 or newer, for node:sqlite; this is Node ${process.versions.node}. Nothing was changed.`,
  );
}
