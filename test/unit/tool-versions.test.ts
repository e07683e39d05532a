/** A test that needs Java or Maven says so if the program is missing or too old. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { jdkProgram, startJava } from "../harness/kafka/jvm.ts";
import { requireMaven } from "../harness/kafka/releases.ts";
import { testFolder } from "../support/command.ts";

afterEach(() => vi.unstubAllEnvs());

/** Makes a script the only program on the PATH. */
function install(name: string, script: string): void {
  const folder = testFolder();
  writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  vi.stubEnv("PATH", folder);
  vi.stubEnv("JAVA_HOME", "");
}

test("an old Java is named with its version", () => {
  install("java", `echo 'openjdk version "21.0.8" 2025-07-15' >&2`);
  const message = '"java" is version 21.0.8. Install a JDK 25 or newer';
  expect(() => jdkProgram("keytool")).toThrow(message);
  expect(() => startJava({ classpath: "", command: [], stdio: "ignore" })).toThrow(message);
});

test.each([
  ["echo Apache Maven 3.9.11", "is version 3.9.11"],
  ["exit 1", "was not found, or does not start"],
])("a Maven that runs `%s` is refused", (script, problem) => {
  install("mvn", script);
  expect(() => requireMaven()).toThrow(`"mvn" ${problem}. Install Maven 3.10 or newer.`);
});

test.each(["3.10.0", "4.0.0"])("Maven %s is accepted", (version) => {
  install("mvn", `echo Apache Maven ${version}`);
  expect(() => requireMaven()).not.toThrow();
});
