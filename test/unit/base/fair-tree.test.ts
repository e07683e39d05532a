import { expect, test } from "vitest";
import { ofLargestGroup } from "../../../src/limits/fair-connection-limit.ts";
import { FairTree } from "../../../src/limits/fair-tree.ts";

/** The first two letters of an item are its path. */
const pathOf = (item: string): string[] => [...item.slice(0, 2)];

function treeOf(items: string): FairTree<string> {
  const tree = new FairTree<string>();
  for (const item of items.split(" ")) tree.add(pathOf(item), item);
  return tree;
}

function order(tree: FairTree<string>, workOf = (_item: string) => 1): string {
  const taken: string[] = [];
  for (let item = tree.take(1); item !== null; item = tree.take(1)) {
    taken.push(item);
    tree.charge(workOf(item));
  }
  return taken.join(" ");
}

test("a group gets no more turns for having more subgroups", () => {
  expect(order(treeOf("ax1 ax2 ay1 az1 bx1 bx2"))).toBe("ax1 bx1 ay1 bx2 az1 ax2");
});

test("a group misses turns after an expensive item", () => {
  const tree = treeOf("ax1 ay1 bx1 bx2 bx3 bx4");
  expect(order(tree, (item) => (item === "ax1" ? 3 : 1))).toBe("ax1 bx1 bx2 bx3 ay1 bx4");
});

test("a group keeps its turn for an item that follows at once", () => {
  const tree = treeOf("ax1 bx1");
  tree.take(1);
  tree.charge(0.5);
  tree.add(pathOf("ax2"), "ax2");
  expect(order(tree)).toBe("ax2 bx1");
});

test("a deleted item gets no turn, and a repeated one gets one", () => {
  const tree = treeOf("ax1 ax2 bx1 cx1 cx1");
  for (const item of ["ax1", "bx1", "bx1"]) tree.delete(item);
  expect([tree.size, order(tree)]).toEqual([2, "ax2 cx1"]);
});

test("the largest group is chosen level by level", () => {
  const items = "ax1 ax2 ax3 bx1 by1 by2 bz1";
  expect([...treeOf(items).ofLargestGroup()]).toEqual(["by1", "by2"]);
  const connections = items.split(" ").map((item) => ({ item, path: pathOf(item) }));
  expect(ofLargestGroup(connections).map(({ item }) => item)).toEqual(["by1", "by2"]);
});
