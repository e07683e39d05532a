/** Empty voters can mean an interrupted creation, a repair, or a loss of storage. */

import { expect, test } from "vitest";
import {
  checkEmptyVoters,
  isPartiallyCreated,
} from "../../../../workers/gateway/quorum/create-cluster.ts";
import { VirtualTimers } from "../http/virtual-timers.ts";
import { LiveGateway } from "../live-gateway.ts";

const NO_MAJORITY = "have lost their storage, so no majority is left";

/** `isMarked` says whether the registry knows that all controllers were formatted once. */
function withFormatted(ids: readonly number[], isMarked: boolean, controllers = [1, 2, 3]) {
  const gateway = new LiveGateway(3, { controllers });
  const { cluster } = gateway;
  for (const id of ids) cluster.api(id, { kind: "format", document: cluster.document });
  return Object.assign(gateway, { expectsStorage: () => isMarked });
}

const isPartial = (gateway: LiveGateway) => isPartiallyCreated(gateway, new VirtualTimers());

test("a creation counts as interrupted only if the registry has not seen it complete", async () => {
  expect(await isPartial(withFormatted([1], false))).toBe(true);
  await expect(isPartial(withFormatted([1], true))).rejects.toThrow(NO_MAJORITY);
  expect(await isPartial(withFormatted([1, 2], true))).toBe(false);
});

test("voters that repair their storage count neither as lost nor as never formatted", async () => {
  const gateway = withFormatted([1, 2, 3], true);
  gateway.cluster.format();
  for (const id of [2, 3]) gateway.cluster.loseStorage(id);
  expect(await isPartial(gateway)).toBe(false);
});

test("half of the voters are not enough to let the empty half be formatted", async () => {
  const gateway = withFormatted([1, 2], true, [1, 2, 3, 4]);
  const statuses = gateway.cluster.ids.map((id) => gateway.cluster.status(id));
  await expect(checkEmptyVoters(statuses, gateway, new VirtualTimers())).rejects.toThrow(
    NO_MAJORITY,
  );
});
