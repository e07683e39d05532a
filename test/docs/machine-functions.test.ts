/** The functions of ops/machines.sh. machines.long.test.ts runs them against real controllers. */

import { X509Certificate } from "node:crypto";
import { expect, test } from "vitest";
import manifest from "../../package.json" with { type: "json" };
import { ROOT, testFolder } from "../support/command.ts";
import { type GuideShell, shellIn } from "./guide-shell.ts";

const CREATE_CA =
  "openssl req -x509 -newkey ed25519 -noenc -subj /CN=ca -keyout ca.key -out ca.crt";

/** Prints each remote command instead of running it. */
async function newShell(): Promise<GuideShell> {
  const shell = await shellIn(testFolder());
  await shell.run(`. ${ROOT}/ops/machines.sh; host_of() { echo c$1.invalid; }
    ssh() { echo "$@"; }; scp() { echo "$@"; }`);
  return shell;
}

test("each stops at the first controller whose command fails", async () => {
  const shell = await newShell();
  expect(await shell.run("each 'on $n uptime && [ $n != 3001 ]' || echo failed")).toBe(
    "root@c3000.invalid uptime\nroot@c3001.invalid uptime\nfailed",
  );
});

test("no machine is contacted until host_of is defined", async () => {
  const shell = await newShell();
  expect(await shell.run("unset -f host_of; ! on 3000 uptime && ! put 3000 a b")).not.toContain(
    "@",
  );
});

test("the tarball is that of this version, unless TARBALL names another", async () => {
  const shell = await newShell();
  const copy = "install_tarball 3000 | grep -e -qr";
  const target = "root@c3000.invalid:/root/quorate.tgz";
  expect(await shell.run(copy)).toBe(`-qr quorate-${manifest.version}.tgz ${target}`);
  expect(await shell.run(`TARBALL=../new.tgz; ${copy}`)).toBe(`-qr ../new.tgz ${target}`);
});

test.each([
  ["c3000.invalid", "DNS:c3000.invalid"],
  ["192.0.2.1", "IP Address:192.0.2.1"],
  ["2001:db8::1", "IP Address:2001:DB8:0:0:0:0:0:1"],
])("a certificate for %s names it as %s", async (host, expected) => {
  const shell = await newShell();
  await shell.run(`${CREATE_CA}; issue broker ${host}`);
  expect(new X509Certificate(await shell.run("cat broker.pem")).subjectAltName).toBe(expected);
});

test("whoever holds an issued certificate cannot issue others", async () => {
  const shell = await newShell();
  await shell.run(`${CREATE_CA}; issue broker c3000.invalid`);
  expect(await shell.run("openssl x509 -in broker.pem -noout -ext basicConstraints")).toMatch(
    /^X509v3 Basic Constraints: *\n +CA:FALSE$/,
  );
});

test("a controller that moves to another machine takes its properties and certificate", async () => {
  const shell = await newShell();
  expect((await shell.run("configure 3003 3002")).split("\n")).toEqual([
    "-qr controller-3002.properties root@c3003.invalid:/etc/quorate/controller.properties",
    "-qr controller-3002.pem root@c3003.invalid:/etc/quorate/keystore.pem",
    "-qr ca.crt root@c3003.invalid:/etc/quorate/ca.crt",
    "root@c3003.invalid chown -R quorate /etc/quorate",
  ]);
});

test("render keeps a controller's properties if the template is missing", async () => {
  const shell = await newShell();
  await shell.run("echo @ID@ @HOST@ >controller.template; render 3000; render 3001 other.invalid");
  await shell.run("rm controller.template; ! render 3000");
  expect(await shell.run("cat *.properties")).toBe("3000 c3000.invalid\n3001 other.invalid");
});

test("fresh leaves the controller alone if the cluster ID is unknown", async () => {
  const shell = await newShell();
  expect(await shell.run("unset CLUSTER_ID; ! fresh 3001")).toBe(
    "Set CLUSTER_ID to the ID from cluster.env or from `quorate status`.",
  );
});

test("a second fresh keeps the directory that the first one has set aside", async () => {
  const shell = await newShell();
  await shell.run(`ssh() { eval "$(sed 's#/var/lib/quorate#machine#g' <<<"$2")"; }
    systemctl() { :; }
    runuser() { mkdir machine/metadata && echo "formatted $((++formats))" >machine/metadata/log; }
    mkdir -p machine/metadata; echo original >machine/metadata/log
    CLUSTER_ID=id; fresh 3001 && fresh 3001`);
  expect((await shell.run("grep -r . machine | LC_ALL=C sort")).split("\n")).toEqual([
    "machine/former.~1~/log:original",
    "machine/former/log:formatted 1",
    "machine/metadata/log:formatted 2",
  ]);
});

test("healthy fails if the controllers never agree", async () => {
  const shell = await newShell();
  expect(await shell.run("quorate() { false; }; sleep() { :; }; ! healthy")).toBe(
    "Not healthy after 30 attempts. See `quorate status`.",
  );
});
