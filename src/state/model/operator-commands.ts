/**
 * The `quorate` commands and options that error messages recommend. A message reaches Kafka's tools
 * and HTTP clients unchanged, so it has to include its remedy. The decisions choose the remedy, and
 * this file spells it, so that they need not know the command line's syntax.
 */

function command(words: string): string {
  return `\`quorate ${words}\``;
}

export const COMMANDS = {
  checkStop: (brokerId: number) => command(`broker ok-to-stop ${brokerId}`),
  awaitSafeStop: command("broker ok-to-stop <id> --wait"),
  endMaintenance: (brokerId: number) => command(`broker maintenance disable ${brokerId}`),
  decommission: (brokerId: number) => command(`broker decommission ${brokerId} --execute`),
  recommission: (brokerId: number) => command(`broker recommission ${brokerId}`),

  awaitOperation: command("reassignment list --wait"),
  cancelOperation: command("reassignment cancel"),
  resumeOperation: command("reassignment resume"),
  changeRate: command("reassignment rate"),
  cancelReassignment: command("reassignment cancel <topic> <partition>"),
  repairReplicas: command("reassignment repair"),
  changeFactor: (factor: number) =>
    command(`topic alter <topic> --replication-factor ${factor} --execute`),

  listOfflinePartitions: command("partition list --state offline"),
  electUncleanLeader: command("election unclean <topic> <partition>"),

  setMinIsr: (value: number | "<n>") =>
    command(`config set min.insync.replicas=${value} --broker-defaults`),

  setPolicy: command("policy set"),
  deletePolicy: (policy: string) => command(`policy delete ${policy}`),
  unprotectTopic: (topic: string) => command(`topic unprotect ${topic}`),
} as const;

export const OPTIONS = {
  destinations: "--to",
  savePlan: "--save",
  /** `risks` has the names of the risks, separated by commas. */
  acceptRisks: (risks: string) => `\`--accept ${risks}\``,
  acceptDataLoss: "--accept data-loss",
  restartEmpty: "`--leader <id> --accept data-loss`",
} as const;
