/**
 * Properties for a test that creates a snapshot, which only the current leader then has. By
 * default, a stall of the machine can cause an election, after which the test would wait for that
 * snapshot in vain.
 */
export const KEEPS_LEADER = { "controller.quorum.fetch.timeout.ms": "60000" };
