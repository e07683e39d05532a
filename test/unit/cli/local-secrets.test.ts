/** Which file of local secrets `quorate dev` uses. It must be one that Wrangler reads. */

import { mkdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { expect, onTestFinished, test, vi } from "vitest";
import { requireBootstrapToken } from "../../../cli/deploy/cluster-commands.ts";
import {
  deploymentTokenFor,
  ensureBootstrapToken,
  localSecretsFile,
  secretFromEnvironment,
} from "../../../host/storage/secrets/secret-sources.ts";
import { testFolder } from "../../support/command.ts";

const TOKEN = "BOOTSTRAP_TOKEN=token";

function enterProject(files: Record<string, string>, environment = ""): void {
  const before = process.cwd();
  process.chdir(testFolder());
  vi.stubEnv("CLOUDFLARE_ENV", environment).stubEnv("BOOTSTRAP_TOKEN", "");
  onTestFinished(() => {
    process.chdir(before);
    vi.unstubAllEnvs();
  });
  for (const [name, text] of Object.entries(files)) writeFileSync(name, text, { mode: 0o644 });
}

test.each([
  [{}, "", ".dev.vars"],
  [{ ".dev.vars": "", ".env": TOKEN }, "", ".dev.vars"],
  [{ ".dev.vars": TOKEN, ".dev.vars.test": "" }, "test", ".dev.vars.test"],
  [{ ".env": "API_KEY=1" }, "", ".env.local"],
  [{ ".env": "BOOTSTRAP_TOKEN=" }, "", ".env.local"],
  [{ ".env": TOKEN, ".env.local": "API_KEY=1", ".env.test": TOKEN }, "", ".env"],
  [{ ".env.local": TOKEN, ".env.test": TOKEN }, "test", ".env.test"],
])("with the files %j and the environment '%s', the token is in %s", (files, name, path) => {
  enterProject(files, name);
  expect(localSecretsFile()).toBe(path);
});

test("a folder named .env is no file of secrets", () => {
  enterProject({});
  mkdirSync(".env");
  expect(localSecretsFile()).toBe(".dev.vars");
});

test("the commands use the token in .env, and leave that file alone", () => {
  enterProject({ ".env": TOKEN });
  const before = statSync(".env");
  ensureBootstrapToken(localSecretsFile());
  expect(statSync(".env").ctimeMs).toBe(before.ctimeMs);
  expect(deploymentTokenFor("http://127.0.0.1:8787")).toBe("token");
});

test("the local bootstrap token is not sent to a deployment, even if that has no token", () => {
  enterProject({ ".env": TOKEN });
  const urls = ["https://quorate.example", "http://localhost.example", "http://localhost:8787"];
  expect(urls.map(deploymentTokenFor)).toEqual([undefined, undefined, "token"]);
});

test.each([
  ["http://localhost:8787", "deployment.env", ".dev.vars"],
  ["https://quorate.example", ".dev.vars", "deployment.env"],
])("without a token for %s, the error names the file that counts", (url, other, file) => {
  enterProject({ [other]: TOKEN });
  expect(() => requireBootstrapToken(url)).toThrow(`in the folder whose ${file} contains it.`);
});

test("a new token is added to the file that .env.local links to", () => {
  enterProject({ shared: "API_KEY=1" });
  symlinkSync("shared", ".env.local");
  ensureBootstrapToken(localSecretsFile());
  expect(readFileSync("shared", "utf8")).toMatch(/^API_KEY=1\nBOOTSTRAP_TOKEN=\S{32,}\n$/);
});

test("a new token joins the other secrets in .env.local", () => {
  enterProject({ ".env.local": "API_KEY=1" });
  ensureBootstrapToken(localSecretsFile());
  expect(readFileSync(".env.local", "utf8")).toMatch(/^API_KEY=1\nBOOTSTRAP_TOKEN=\S{32,}\n$/);
});

test("a token that is already in .dev.vars is kept, and the file still becomes private", () => {
  enterProject({ ".dev.vars": `${TOKEN}\nAPI_KEY=1\n` });
  ensureBootstrapToken(localSecretsFile());
  expect(readFileSync(".dev.vars", "utf8")).toBe(`${TOKEN}\nAPI_KEY=1\n`);
  expect(statSync(".dev.vars").mode & 0o777).toBe(0o600);
});

test("a secret with surrounding whitespace is the same from a variable and from each kind of file", () => {
  enterProject({ secret: " token\r\n", "deployment.env": 'BOOTSTRAP_TOKEN="token\n"' });
  vi.stubEnv("A", " token\r\n").stubEnv("B_FILE", "secret");
  const secrets = [...["A", "B"].map(secretFromEnvironment), deploymentTokenFor("https://a.test")];
  expect(secrets).toEqual(["token", "token", "token"]);
});

test("a blank variable is refused like a blank file, and an empty one counts as unset", () => {
  enterProject({ secret: "\n" });
  vi.stubEnv("A", "\n").stubEnv("B_FILE", "secret").stubEnv("C", "");
  expect(() => secretFromEnvironment("A")).toThrow("A is blank.");
  expect(() => secretFromEnvironment("B")).toThrow("secret is empty.");
  expect(secretFromEnvironment("C")).toBeUndefined();
});

test("a secret in both a variable and a file is refused, unless the variable is empty", () => {
  enterProject({ secret: "new" });
  vi.stubEnv("A", "old").stubEnv("A_FILE", "secret");
  expect(() => secretFromEnvironment("A")).toThrow(
    new Error("Both A and A_FILE are set. Unset one of them."),
  );
  vi.stubEnv("A", "");
  expect(secretFromEnvironment("A")).toBe("new");
});
