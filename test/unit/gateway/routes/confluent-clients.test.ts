/** Requests in the form in which Confluent's clients send them. */
import { beforeAll, expect, test } from "vitest";
import { LiveGateway, WITH_AUTHORIZER } from "../live-gateway.ts";

const properties = { ...WITH_AUTHORIZER, "super.users": "User:admin" };
const gateway = await LiveGateway.secured(29, { properties });
const asCi = { Authorization: `Bearer ${await gateway.makeToken("User:ci")}` };

beforeAll(async () => {
  await gateway.join(11);
  const pattern = { resource_type: "TOPIC", resource_name: "ci-", pattern_type: "PREFIXED" };
  const acl = { ...pattern, principal: "User:ci", host: "*", permission: "ALLOW" };
  for (const operation of ["CREATE", "DESCRIBE"])
    await gateway.ask("POST", "/acls", { ...acl, operation });
});

test.each([
  ["host=&principal=&resource_name=", 2],
  ["resource_type=topic&pattern_type=prefixed&operation=Create&permission=allow", 1],
  ["resource_type=group", 0],
])("the search %s finds %i ACLs", async (query, count) => {
  expect((await gateway.get(`/acls?${query}`)).body.data).toHaveLength(count);
});

test.each(["resource_name", "principal", "host"])(
  "a deletion with an empty %s is refused",
  async (name) => {
    const any = "resource_type=ANY&pattern_type=ANY&operation=ANY&permission=ANY";
    expect(await gateway.ask("DELETE", `/acls?${any}&${name}=`)).toMatchObject({
      status: 400,
      body: { message: `Query parameter "${name}" is empty. To match any value, leave it out.` },
    });
    expect((await gateway.get("/acls")).body.data).toHaveLength(2);
  },
);

test.each([
  [{ topic_name: "ci-a", partitions_count: 3, replication_factor: 1 }, [3, 1]],
  [{ topic_name: "ci-b", replicas_assignments: { 0: [11], 1: [11] } }, [2, 1]],
  [{ topic_name: "ci-c" }, [-1, -1]],
])("creating %j without DESCRIBE_CONFIGS returns the counts %j", async (topic, counts) => {
  const { body } = await gateway.ask("POST", "/topics", topic, asCi);
  expect([body.partitions_count, body.replication_factor]).toEqual(counts);
});

test("the topic list includes each caller's own authorized operations on request", async () => {
  await gateway.ask("POST", "/topics", { topic_name: "ci-listed" });
  const operationsOf = async (isWanted: boolean, headers = {}) => {
    const path = `/topics?includeAuthorizedOperations=${isWanted}`;
    return (await gateway.ask("GET", path, undefined, headers)).body.data[0].authorized_operations;
  };
  expect(await operationsOf(true)).toContain("DELETE");
  expect(await operationsOf(true, asCi)).toEqual(["CREATE", "DESCRIBE"]);
  expect(await operationsOf(false, asCi)).toBeUndefined();
});
