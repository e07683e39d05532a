/** Where `broker-calls` sends its HTTP requests to self-hosted controllers. */

import { expect, onTestFinished, test } from "vitest";
import { Quorate } from "../../harness/quorate.ts";
import { mediansOf } from "../case/broker-calls.ts";
import { LONG_SESSIONS } from "./calls.ts";
import { Fleet } from "./fleet.ts";
import { activeGateway, httpControllers } from "./http-calls.ts";

test("after an election, brokers and clients use the gateway of the new leader", async () => {
  const quorate = await Quorate.start({ properties: LONG_SESSIONS });
  onTestFinished(() => quorate.close());
  using controllers = httpControllers(() => activeGateway(quorate));
  const fleet = new Fleet(controllers);
  await fleet.growTo({ brokers: 3, waiting: 1, partitions: 0 });
  fleet.stopWaiting();

  await (await quorate.active()).kill();
  await fleet.growTo({ brokers: 4, waiting: 1, partitions: 0 });
  await mediansOf(controllers, fleet, 1, 0);

  const brokers = await quorate.client().brokers.list().all();
  expect(brokers.map(({ broker_id }) => broker_id)).toEqual([101, 102, 103, 104]);
});
