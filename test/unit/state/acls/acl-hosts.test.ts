/** An ACL applies to an address, but it is stored, listed and deleted by the text of its host. */

import { expect, it } from "vitest";
import { Prng } from "../../../../src/base/prng.ts";
import { decideCreateAcls, decideDeleteAcls } from "../decisions.ts";
import { acl, aclFilter, stateWithAcls } from "./acls.ts";

const SHORT = "::1";
const FULL = "0:0:0:0:0:0:0:1";
const CONTEXT = { prng: Prng.fromNumber(1), authorizerEnabled: true };

it("another spelling of a host makes another ACL, and the same spelling does not", () => {
  const creations = [SHORT, FULL, FULL, "::0001"].map((host) => acl({ host }));
  const view = stateWithAcls([acl({ host: SHORT })]).view();
  const { records } = decideCreateAcls({ creations }, view, CONTEXT);
  expect(records).toMatchObject([{ data: { host: FULL } }, { data: { host: "::0001" } }]);
});

it.each([
  [SHORT, FULL],
  [FULL, SHORT],
])("a filter for %s leaves the ACL for %s", (hostFilter, kept) => {
  const state = stateWithAcls([SHORT, FULL].map((host) => acl({ host })));
  const filters = [aclFilter({ hostFilter })];
  state.apply(...decideDeleteAcls({ filters }, state.view(), CONTEXT).records);
  expect([...state.view().acls()].map(({ host }) => host)).toEqual([kept]);
});

it("a listing continues after each spelling of a host", () => {
  const view = stateWithAcls([SHORT, "10.0.0.1", FULL, "::2"].map((host) => acl({ host }))).view();
  const all = [...view.acls()];
  expect(all.map((one) => [...view.acls(one)])).toEqual([1, 2, 3, 4].map((i) => all.slice(i)));
});
