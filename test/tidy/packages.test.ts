/** What this project is built on is named to the byte (T58): exact versions, hashes, and no surprise at install. */
import { subset } from "semver";
import { expect, test } from "vitest";
import { unnamed, usageFindings, type Manifest } from "./packages.ts";
import { loadProject, loadSources, loadText, loadTestConfig } from "./source.ts";

interface Locked {
  readonly version?: string;
  readonly resolved?: string;
  readonly integrity?: string;
  readonly link?: boolean;
  readonly hasInstallScript?: boolean;
  readonly optional?: boolean;
  readonly engines?: { readonly node?: string };
}

/** Their scripts fetch or build a binary, or print advice. */
const withScripts = ["esbuild", "protobufjs"];

/** What is wrong with a manifest and the lock file beside it. */
function packageFindings(
  { dependencies, devDependencies }: Manifest,
  packages: Readonly<Record<string, Locked>>,
): string[] {
  const found: string[] = [];
  for (const [name, range] of Object.entries({ ...dependencies, ...devDependencies })) {
    // A second version of a package goes by a name of its own: `npm:package@version`.
    const wanted = range.replace(/^npm:[^@]+@/u, "");
    if (!/^\d+\.\d+\.\d+(?:-[\w.]+)?$/u.test(wanted)) found.push(`${name} is not pinned: ${wanted}`);
    if (packages[`node_modules/${name}`]?.version !== wanted) found.push(`${name} is locked otherwise`);
  }
  for (const [path, one] of Object.entries(packages)) {
    if (path === "") continue;
    const name = path.slice(path.lastIndexOf("node_modules/") + "node_modules/".length);
    // What comes from the registry names no place of its own.
    if (one.link === true || one.resolved !== undefined) found.push(`${name} is not of the registry`);
    if (one.integrity?.startsWith("sha512-") !== true) found.push(`${name} has no hash`);
    if (one.hasInstallScript === true && !withScripts.includes(name)) found.push(`${name} runs a script at install`);
  }
  return found;
}

function load<T>(name: string): T {
  return JSON.parse(loadText(name)) as T;
}

test("TI-20 T58 packages are pinned, locked by hash, and run nothing unknown when installed", () => {
  const { packages } = load<{ readonly packages: Readonly<Record<string, Locked>> }>("package-lock.json");
  expect(Object.keys(packages).length).toBeGreaterThan(10);
  expect(packageFindings(load<Manifest>("package.json"), packages)).toEqual([]);
});

test("TI-20 a loose version, a foreign source, a missing hash and a new script are found", () => {
  const good: Locked = { version: "1.2.3", integrity: "sha512-x" };
  const find = (wanted: string, one: Locked): string[] =>
    packageFindings({ dependencies: { a: wanted }, devDependencies: {} }, { "": {}, "node_modules/a": one });
  expect(find("1.2.3", good)).toEqual([]);
  expect(find("^1.2.3", good)).toHaveLength(2);
  expect(find("1.2.4", good)).toEqual(["a is locked otherwise"]);
  expect(find("1.2.3", { ...good, resolved: "git+ssh://git@example.com/a.git" })).toEqual(["a is not of the registry"]);
  expect(find("1.2.3", { version: "1.2.3" })).toEqual(["a has no hash"]);
  expect(find("1.2.3", { ...good, hasInstallScript: true })).toEqual(["a runs a script at install"]);
});

test("TI-20 what is pinned is used, and what is used is pinned", () => {
  const scripts = loadSources([".ci", "src/programs/bin"], [".mjs"]);
  expect(scripts.length).toBeGreaterThan(3);
  const sources = [...loadProject(), ...loadSources(["src/core/wire/gen"], [".ts"]), ...scripts, loadTestConfig()];
  expect(usageFindings(load<Manifest>("package.json"), sources, unnamed)).toEqual([]);
});

test("TI-20 a package nobody imports, a needless exception and an import of something not pinned are found", () => {
  const manifest = {
    dependencies: { a: "1.0.0", "@s/b": "1.0.0" },
    devDependencies: { tool: "1.0.0", "@types/a": "1" },
  };
  const uses = { path: "src/x.ts", text: 'import { y } from "a/part";\nconst name = "@s/b";\nimport "node:fs";' };
  const script = { path: "src/packaging/x.ts", text: 'run("node_modules/tool/bin/tool.js");' };
  expect(usageFindings(manifest, [uses, script])).toEqual([]);
  expect(usageFindings(manifest, [uses])).toEqual(["TI-20 pinned and not used: tool"]);
  expect(usageFindings(manifest, [uses], new Map([["tool", "later"]]))).toEqual([]);
  expect(usageFindings(manifest, [uses, script], new Map([["tool", "later"]]))).toHaveLength(1);
  expect(usageFindings(manifest, [script])).toEqual(
    ["a", "@s/b", "@types/a"].map((name) => `TI-20 pinned and not used: ${name}`),
  );
  const greedy = { path: "src/z.ts", text: 'await import("tool");\nimport type { A } from "@s/c/deep";' };
  expect(usageFindings(manifest, [uses, script, greedy])).toEqual(["TI-20 imported and not pinned: @s/c in src/z.ts"]);
  const inTest = { path: "test/z.ts", text: 'import "tool";' };
  expect(usageFindings(manifest, [uses, inTest])).toEqual([]);
});

test("TI-20 an installation needs no other package, because the programs are bundled", () => {
  expect(load<Manifest>("package.json").dependencies).toBeUndefined();
});

test("TI-20 the versions of Node that package.json names are versions that every package runs on", () => {
  const { packages } = load<{ readonly packages: Readonly<Record<string, Locked>> }>("package-lock.json");
  const { engines } = load<{ readonly engines: { readonly node: string } }>("package.json");
  expect(packages[""]?.engines?.node).toBe(engines.node);
  const wrong = Object.entries(packages).filter(([, { engines: theirs, optional }]) => {
    if (optional === true) return false;
    return !subset(engines.node, theirs?.node ?? "*");
  });
  expect(wrong.map(([path, one]) => `${path} needs ${one.engines?.node}`)).toEqual([]);
  expect(subset(">=20", engines.node)).toBe(false);
});
