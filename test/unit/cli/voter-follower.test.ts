/** A bridge's voter lookup with real timers, in a process that has no other timer. */

import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";

const MODULE = new URL("../../../host/bridge/voter-follower.ts", import.meta.url).href;

test.each([
  ["waits for its turn", false],
  ["pauses after a failure", true],
])("a voter lookup that %s does not keep the process alive", (_, hasTurn) => {
  const script = `
    import { VoterFollower } from ${JSON.stringify(MODULE)};
    const get = () => Promise.reject(new Error("Down."));
    const follower = new VoterFollower({ url: "", print() {}, clientOf: () => ({ quorum: { get } }) });
    let hasAsked = false;
    let hasFailed = false;
    const pacer = {
      takeTurn() {
        hasAsked = true;
        return ${hasTurn};
      },
      onFailure: () => (hasFailed = true),
    };
    const bridge = { token: { current() {} }, pacer, follow: async () => [] };
    await follower.start(bridge, { endpoints: [], bootstrap_endpoints: [] });
    follower.refresh();
    await new Promise(setImmediate);
    const timers = process.getActiveResourcesInfo().filter((type) => type === "Timeout");
    process.stdout.write(JSON.stringify({ hasAsked, hasFailed, timers }), () => process.exit());`;
  const args = ["--input-type=module", "--eval", script];
  expect(spawnSync(process.execPath, args, { encoding: "utf8" })).toMatchObject({
    status: 0,
    stdout: JSON.stringify({ hasAsked: true, hasFailed: hasTurn, timers: [] }),
  });
});
