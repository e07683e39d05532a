/** The types of log records. `npm run check` fails if a line marked as an error compiles. */
import { expect, expectTypeOf, test } from "vitest";
import { QuorateError } from "../../../client/quorate-client.ts";
import { LiveGateway } from "../gateway/live-gateway.ts";
import { liveClient } from "./live-client.ts";

test("the type of a record, and a filter by type, narrow its data", async () => {
  const gateway = LiveGateway.formatted();
  await gateway.join(11);
  const { client } = liveClient(gateway);
  await client.topics.create({ topic_name: "orders" });
  const { value: all } = await client.log.read({ maxRecords: 1000 });
  const names = all.data.flatMap(({ type, data }) => (type === "TOPIC_RECORD" ? [data.name] : []));
  expectTypeOf(names).toEqualTypeOf<string[]>();
  expect(names).toEqual(["orders"]);

  for await (const { data } of client.log.feed({ from: 0, types: ["PARTITION_RECORD"] })) {
    expectTypeOf(data.isr).toEqualTypeOf<readonly number[]>();
    expect(data.isr).toEqual([11]);
    break;
  }
  // @ts-expect-error The type is misspelled.
  await expect(client.log.read({ types: ["TOPIC_RECROD"] })).rejects.toBeInstanceOf(QuorateError);
});
