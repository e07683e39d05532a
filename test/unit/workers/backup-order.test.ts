import { expect, test } from "vitest";
import { backupOrder } from "../../../workers/gateway/backup/stored-backups.ts";

test("hourly runs that end after 350 of 1,000 clusters reach each of them within a day", () => {
  const clusters = Array.from({ length: 1000 }, (_, index) => index);
  const reached = Array.from({ length: 24 }, (_, hour) =>
    backupOrder(clusters, Date.UTC(2027, 0, 1, hour)).slice(-350),
  );
  expect(new Set(reached.flat()).size).toBe(1000);
});
