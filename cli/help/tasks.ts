// The commands by task, with examples. The help and docs/reference/commands.md are derived from
// this file and the command tree.

/** The commands below `quorate`, in the order of the help. */
export const TASKS: Readonly<Record<string, readonly string[]>> = {
  "Run on Cloudflare or under Miniflare": ["dev", "deploy", "smoke-test", "cluster", "bridge"],
  "Inspect a cluster": ["status", "doctor", "log", "watch", "why", "diff", "verify"],
  "Manage metadata": [
    "topic",
    "partition",
    "config",
    "policy",
    "broker",
    "rebalance",
    "reassignment",
    "election",
    "feature",
  ],
  "Control access": ["token", "acl"],
  "Maintain the quorum": ["voter", "snapshot", "backup", "restore", "recover"],
  "Self-host the controllers": ["controller", "format", "random-uuid", "container", "start"],
  "Migrate from and to Apache Kafka": ["follow", "migrate"],
  "Other commands": ["demo", "completion"],
};

/** For the help of `quorate` itself. */
export const FIRST_EXAMPLES = [
  "quorate dev --demo",
  "quorate status",
  "quorate topic create invoices --partitions 3",
  "quorate topic list --json",
  "quorate topic create --help",
];

/** Each example appears in the help of the command that it runs. Every command needs an example. */
export const EXAMPLES = `
quorate start --data /var/lib/quorate
quorate start --temporary --http-port 0 --kafka-port 0 --json
quorate start --processes --data .quorate-processes --release 4.1
quorate demo silence 12
quorate demo revive 12
quorate demo add 14 15 16
quorate format --config controller.properties --cluster-id my-cluster --standalone
quorate random-uuid
quorate controller controller.properties
quorate controller controller.properties --adopt
quorate container --cluster-id my-cluster
quorate topic list --prefix orders
quorate topic describe orders
quorate topic create orders --partitions 3
quorate topic create prices --replication-factor 3 --config cleanup.policy=compact
quorate topic alter orders --partitions 12
quorate topic alter orders --replication-factor 3 --execute --wait
quorate topic delete orders
quorate topic protect orders
quorate topic unprotect orders
quorate partition list --state under-replicated
quorate partition list --broker 12 --state at-min-isr
quorate config list --topic orders --all
quorate config get retention.ms --topic orders
quorate config set retention.ms=86400000 min.insync.replicas=2 --topic orders
quorate config set --file plugin.properties --broker 11
quorate config reset log.retention.ms --broker-defaults
quorate policy set production --prefix prod. --deletion-protection --replication-factor 3..
quorate policy set team-a --prefix a. --max-partitions 500 --config retention.ms=..604800000
quorate policy set names --all-topics --name-prefix prod. --name-prefix a. --action warn
quorate policy list
quorate policy delete team-a
quorate policy check
quorate broker list
quorate broker describe 11
quorate broker decommission 13
quorate broker decommission 13 14 --execute --wait
quorate broker recommission 13
quorate broker ok-to-stop 12
quorate broker ok-to-stop --rack zone-a --wait --timeout 600
quorate broker maintenance enable 12 --wait
quorate broker maintenance disable 12 --wait
quorate broker unregister 13
quorate rebalance --execute --rate 100MiB
quorate rebalance --by size --command-config client.properties
quorate rebalance --sizes sizes.json --disk-size 2TB
quorate rebalance --save plan.json
quorate rebalance --topics orders,payments --to 14,15
quorate reassignment list
quorate reassignment pause
quorate reassignment resume
quorate reassignment rate 200MiB
quorate reassignment repair --execute --wait
quorate reassignment export orders >orders.json
quorate reassignment apply orders.json --execute --wait
quorate reassignment start orders 0 --replicas 11,12,14
quorate reassignment cancel
quorate reassignment cancel orders 0
quorate election preferred
quorate election preferred orders 0
quorate election unclean
quorate election unclean --command-config client.properties
quorate election unclean orders --accept unproven-leader
quorate election unclean orders 0 --leader 12 --accept data-loss
quorate feature list
quorate feature upgrade metadata.version 4.1 --dry-run
quorate feature downgrade group.version 0
quorate status --url https://gateway.example --token-file admin.token
quorate status --watch
quorate doctor --backup /var/backups/quorate
quorate log --follow
quorate log --records --type TOPIC_RECORD --topic orders
quorate watch --topics orders,payments
quorate watch --broker 11 --changes-only
quorate why orders 3
quorate why voters
quorate diff 1h now
quorate verify
quorate verify metadata.backup
quorate follow --bootstrap-controller kafka-1:9093
quorate token create --principal User:alice --expires-in 86400
quorate token first --cluster-id my-cluster
quorate token list
quorate token rotate Xk3vQ9tLm2Zp --overlap 60
quorate token revoke Xk3vQ9tLm2Zp
quorate acl allow User:alice --read-only
quorate acl remove User:ci --create-prefix ci-
quorate acl list User:alice
quorate voter list
quorate voter add 3003
quorate voter remove 3001
quorate voter lead 3002
quorate voter replace 3001 3003
quorate snapshot list
quorate snapshot create
quorate snapshot download --to snapshots
quorate backup metadata.backup
quorate restore metadata.backup --url https://gateway.example --cluster drill --accept unverified
quorate restore metadata.backup --data restored --accept unverified
quorate recover metadata.backup broker-11 --url https://gateway.example --cluster recovered
quorate recover metadata.backup broker-11 --config controller.properties
quorate migrate check controller.properties --bootstrap-controller kafka-1:9093
quorate migrate revert controller.properties --execute
quorate migrate import /var/lib/kafka/controller-1 --output controllers
quorate migrate export metadata.backup --output controllers
quorate deploy check
quorate smoke-test --url https://quorate.example.workers.dev
quorate cluster create staging --size 1 --url https://gateway.example
quorate cluster list --url https://gateway.example
quorate cluster describe staging --url https://gateway.example
quorate cluster update staging --property num.partitions=3 --url https://gateway.example
quorate cluster delete staging --url https://gateway.example
quorate cluster undelete staging --url https://gateway.example
quorate bridge --url https://gateway.example --token-file bridge.token
quorate dev
quorate dev --demo
quorate dev --http-port 8788 --kafka-port 9193
quorate completion bash >~/.local/share/bash-completion/completions/quorate
quorate completion zsh >~/.zfunc/_quorate
`
  .trim()
  .split("\n");

const NOT_OK_TO_STOP = {
  2: "stopping is not safe yet",
  3: "some partitions have too few replicas to survive the stop, so waiting does not help",
};
const PERMANENT = {
  78: "an error that a restart cannot fix, such as invalid properties or the data of another cluster",
};
const CANCELLED = { 2: "with --wait: the operation was cancelled" };

/** The exit statuses that are specific to a command, by the command's full name. */
export const OWN_STATUSES: Readonly<Record<string, Readonly<Record<number, string>>>> = {
  "quorate controller": PERMANENT,
  "quorate container": PERMANENT,
  "quorate follow": PERMANENT,
  "quorate election preferred": { 2: "the election has failed for some partitions" },
  "quorate election unclean": { 2: "some partitions are still offline" },
  "quorate broker decommission": CANCELLED,
  "quorate rebalance": CANCELLED,
  "quorate topic alter": CANCELLED,
  "quorate reassignment apply": CANCELLED,
  "quorate reassignment repair": CANCELLED,
  "quorate reassignment list": CANCELLED,
  "quorate policy check": { 2: "a policy is violated" },
  "quorate status": {
    2: "a controller, a broker or a partition needs attention",
    3: "a problem is critical: for example, partitions are offline, or changes cannot be committed",
    4: "no problem was found, but something could not be checked",
  },
  "quorate doctor": {
    2: "a check has a warning",
    3: "a check is critical",
    4: "no problem was found, but a check could not run",
  },
  "quorate broker ok-to-stop": NOT_OK_TO_STOP,
  "quorate broker maintenance enable": NOT_OK_TO_STOP,
  "quorate broker maintenance disable": { 2: "the maintenance has not ended within --timeout" },
  "quorate verify": {
    2: "a controller is damaged, differs from the others, or could not be checked; or the backup cannot be restored",
  },
  "quorate migrate check": { 2: "something prevents the migration" },
};
