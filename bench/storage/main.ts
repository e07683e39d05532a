/** `npm run bench -- storage`: measures the effect of snapshots and cleaning. */

import { churnInProcess, churnWithProcesses } from "./churn.ts";
import { measureJoin } from "./join.ts";

const USAGE = `npm run bench -- storage <case> [size]

  churn [minutes]    size of the databases of three processes while topics are created and deleted (30)
  events [minutes]   the same for one controller on a virtual clock, with its longest event (30)
  join [records]     time until a new stock broker serves (3000000). A git revision may follow, to measure that build`;

const [name, size, revision] = process.argv.slice(2);
if (name === "churn") await churnWithProcesses(Number(size ?? 30));
else if (name === "events") churnInProcess(Number(size ?? 30));
else if (name === "join") await measureJoin(Number(size ?? 3_000_000), revision);
else console.log(USAGE);
