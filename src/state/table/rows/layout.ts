/**
 * The version of the keys and values in the state table. Increase it when a record results in other rows than before. A
 * controller that finds another version, higher or lower, rebuilds the table from its snapshot and its log.
 */
export const STATE_LAYOUT = 7;
