// The commands that open databases need a newer Node than the others.

/** Throws unless this Node has node:sqlite. Call it before importing a module that uses `NodeSql`. */
export function requireNodeSqlite(): void {
  const { emitWarning } = process;
  // Node 22 warns that the module is experimental, which an operator can do nothing about.
  process.emitWarning = () => undefined;
  const sqlite = process.getBuiltinModule?.("node:sqlite");
  process.emitWarning = emitWarning;
  if (sqlite === undefined) {
    throw new Error(
      `This command needs Node 22.13 or newer, for node:sqlite; this is Node ${process.versions.node}. Nothing was changed.`,
    );
  }
}
