/**
 * A Kubernetes cluster of one node in a sandbox: etcd, the control plane, containerd and kubelet.
 * Pods have addresses on a bridge, and CoreDNS serves them and the node. There is no kube-proxy, so
 * only headless Services work.
 */

import { generateKeyPairSync, randomUUID } from "node:crypto";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { CommandLine } from "../network/namespace.ts";
import { IMAGE_ARCHIVE, PAUSE_ARCHIVE, PAUSE_IMAGE } from "./images.ts";
import { CNI_PLUGINS, requirePrograms } from "./programs.ts";
import { Sandbox } from "./sandbox.ts";

export const STORAGE_CLASS = "local";
export const NODE_ADDRESS = "10.244.0.1";

const SERVERS = [
  "etcd",
  "kube-apiserver",
  "kube-controller-manager",
  "kube-scheduler",
  "containerd",
  "kubelet",
  "coredns",
];
const ETCD = "http://127.0.0.1:2379";
const VOLUME_COUNT = 9;
const MAX_ATTEMPTS = 300;
/** That of kubeadm. */
const DNS_TTL_SECONDS = 30;

const CONTAINERD = `version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "${PAUSE_IMAGE}"
restrict_oom_score_adj = true
disable_apparmor = true
disable_hugetlb_controller = true
cni = { bin_dir = "${CNI_PLUGINS}", conf_dir = "/etc/cni/net.d" }`;

const POD_NETWORK = {
  cniVersion: "0.4.0",
  name: "pods",
  plugins: [
    {
      type: "bridge",
      bridge: "pods",
      isDefaultGateway: true,
      ipam: { type: "host-local", subnet: "10.244.0.0/24" },
    },
  ],
};

const KUBELET = {
  apiVersion: "kubelet.config.k8s.io/v1beta1",
  kind: "KubeletConfiguration",
  authentication: { anonymous: { enabled: true }, webhook: { enabled: false } },
  authorization: { mode: "AlwaysAllow" },
  cgroupDriver: "cgroupfs",
  cgroupsPerQOS: false,
  enforceNodeAllocatable: [],
  clusterDNS: [NODE_ADDRESS],
  clusterDomain: "cluster.local",
  resolvConf: "",
  failSwapOn: false,
  oomScoreAdj: 0,
  maxOpenFiles: 4096,
  makeIPTablesUtilChains: false,
  evictionHard: { "memory.available": "1Mi" },
  imageGCHighThresholdPercent: 100,
};

/**
 * Resolves when pods can run. The node has the image, and empty volumes of `STORAGE_CLASS`.
 * `kubectl` and `helm` reach it.
 */
export async function startKubernetes(folder: string): Promise<Sandbox> {
  requirePrograms(...SERVERS, "ctr", "runc", "kubectl", "helm");
  const sandbox = await Sandbox.create(folder, {
    KUBECONFIG: join(folder, "kubeconfig"),
    HOME: folder,
  });
  try {
    await sandbox.run(
      ["ip", "-batch", "-"],
      `link add pods type bridge\naddress add ${NODE_ADDRESS}/24 dev pods\nlink set pods up\n`,
    );
    await Promise.all([startControlPlane(sandbox), startRuntime(sandbox)]);
    await startNode(sandbox);
    return sandbox;
  } catch (error) {
    await sandbox.close();
    throw error;
  }
}

/** Creates or changes objects. */
export function apply(sandbox: Sandbox, ...items: readonly object[]): Promise<string> {
  return sandbox.run(
    ["kubectl", "apply", "--filename=-"],
    JSON.stringify({ apiVersion: "v1", kind: "List", items }),
  );
}

async function startControlPlane(sandbox: Sandbox): Promise<void> {
  const token = randomUUID();
  const kubeconfig = sandbox.write("kubeconfig", {
    apiVersion: "v1",
    kind: "Config",
    clusters: [
      {
        name: "test",
        cluster: { server: "https://127.0.0.1:6443", "insecure-skip-tls-verify": true },
      },
    ],
    users: [{ name: "test", user: { token } }],
    contexts: [{ name: "test", context: { cluster: "test", user: "test" } }],
    "current-context": "test",
  });
  const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const key = sandbox.write(
    "accounts.key",
    String(privateKey.export({ type: "sec1", format: "pem" })),
  );
  sandbox.start([
    "etcd",
    "--data-dir=/run/etcd",
    `--listen-client-urls=${ETCD}`,
    `--advertise-client-urls=${ETCD}`,
  ]);
  sandbox.start([
    "kube-apiserver",
    `--etcd-servers=${ETCD}`,
    `--advertise-address=${NODE_ADDRESS}`,
    "--service-cluster-ip-range=10.96.0.0/24",
    "--kubelet-preferred-address-types=InternalIP",
    `--token-auth-file=${sandbox.write("tokens", `${token},admin,admin,system:masters\n`)}`,
    ...[
      `--service-account-key-file=${key}`,
      `--service-account-signing-key-file=${key}`,
      "--service-account-issuer=test",
    ],
  ]);
  await untilSuccess(sandbox, ["kubectl", "get", "--raw=/readyz"]);
  const common = [`--kubeconfig=${kubeconfig}`, "--secure-port=0", "--leader-elect=false"];
  // On a busy machine the node would count as lost, and its pods with it.
  sandbox.start([
    "kube-controller-manager",
    ...common,
    "--flex-volume-plugin-dir=/run/plugins",
    "--node-monitor-grace-period=10m",
  ]);
  sandbox.start(["kube-scheduler", ...common]);
  const zone = `kubernetes cluster.local {\nkubeconfig ${kubeconfig} test\nttl ${DNS_TTL_SECONDS}\n}`;
  sandbox.start([
    "coredns",
    `-conf=${sandbox.write("Corefile", `.:53 {\nerrors\n${zone}\ncache ${DNS_TTL_SECONDS}\n}\n`)}`,
  ]);
}

async function startRuntime(sandbox: Sandbox): Promise<void> {
  await sandbox.run([
    "install",
    "-D",
    sandbox.write("pods.conflist", POD_NETWORK),
    "/etc/cni/net.d/pods.conflist",
  ]);
  sandbox.start(["containerd", `--config=${sandbox.write("containerd.toml", CONTAINERD)}`]);
  await untilSuccess(sandbox, ["ctr", "version"]);
  for (const archive of [PAUSE_ARCHIVE, IMAGE_ARCHIVE])
    await sandbox.run(["ctr", "--namespace=k8s.io", "images", "import", archive]);
}

async function startNode(sandbox: Sandbox): Promise<void> {
  const { folder } = sandbox;
  const config = sandbox.write("kubelet.json", { ...KUBELET, volumePluginDir: "/run/plugins" });
  sandbox.start([
    "kubelet",
    `--config=${config}`,
    `--kubeconfig=${join(folder, "kubeconfig")}`,
    `--node-ip=${NODE_ADDRESS}`,
  ]);
  const onNode = { matchExpressions: [{ key: "kubernetes.io/hostname", operator: "Exists" }] };
  const volumes = Array.from({ length: VOLUME_COUNT }, (_, index) => {
    const name = `volume-${index}`;
    mkdirSync(join(folder, name));
    const spec = {
      storageClassName: STORAGE_CLASS,
      capacity: { storage: "10Gi" },
      accessModes: ["ReadWriteOnce"],
      local: { path: join(folder, name) },
      nodeAffinity: { required: { nodeSelectorTerms: [onNode] } },
    };
    return { apiVersion: "v1", kind: "PersistentVolume", metadata: { name }, spec };
  });
  await apply(sandbox, ...volumes);
  await untilSuccess(sandbox, ["kubectl", "wait", "--for=condition=Ready", "node/node"]);
  await untilSuccess(sandbox, ["kubectl", "get", "serviceaccount", "default"]);
}

async function untilSuccess(sandbox: Sandbox, command: CommandLine): Promise<void> {
  for (let attempt = 1; attempt < MAX_ATTEMPTS; attempt++) {
    if ((await sandbox.run(command).catch(() => null)) !== null) return;
    await sleep(2000);
  }
  await sandbox.run(command);
}
