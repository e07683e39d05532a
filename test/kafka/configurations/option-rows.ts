/** The options of kafka-storage.sh and kafka-server-start.sh. */

import { CLUSTER_ID, type Row } from "./row.ts";

export const OPTION_ROWS: readonly Row[] = [
  {
    title: "equals signs after short options, and a release with a patch version",
    configure: ({ file, port }) => ({
      format: [
        `-c=${file}`,
        "-t=my-cluster",
        "-r=4.1.2",
        "-f=group.version=0",
        `-I=1@127.0.0.1:${port}:${CLUSTER_ID}`,
        "-S=SCRAM-SHA-256=[name=alice,password=secret]",
      ],
    }),
  },
  {
    title: "abbreviated, joined and repeated options",
    configure: ({ file }) => ({
      format: [
        "--conf",
        file,
        "--cluster=first",
        "-sgta=b",
        "--re",
        "3.9",
        "--feat=group.version=1",
      ],
    }),
  },
  {
    title: "an empty cluster id",
    configure: ({ file }) => ({ format: ["-c", file, "-t=", "-s", "-r", "4.0"] }),
  },
  {
    title: "an ambiguous abbreviation",
    apache: "refused",
    configure: ({ file }) => ({ format: ["-c", file, "--c", CLUSTER_ID, "-s"] }),
  },
  {
    title: "overrides in each spelling, with and without a value",
    configure: () => ({
      properties: {
        "authorizer.class.name": "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      },
      start: [
        "--override=num.partitions=0",
        "-override",
        "num.partitions=2",
        "--override",
        "authorizer.class.name",
        "--override",
        "",
      ],
    }),
  },
  {
    title: "no release",
    configure: ({ file }) => ({ format: ["-c", file, "-t", CLUSTER_ID, "-s"] }),
    difference: { quorate: ["served"], subject: "`format` without `--release-version`" },
  },
  {
    title: "a release before 3.9",
    configure: ({ file, port }) => ({
      properties: { "controller.quorum.voters": `1@127.0.0.1:${port}` },
      format: ["-c", file, "-t", CLUSTER_ID, "-r", "3.8"],
    }),
    difference: { quorate: "refused", subject: "oldest metadata.version" },
  },
];
