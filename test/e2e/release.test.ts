/** The parts of a release that need no download. */
import { execFile, execFileSync } from "node:child_process";
import { once } from "node:events";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import { isOlderVersion, softwareVersion } from "../../src/core/kernel/software-version.ts";
import { makeAptRepository } from "../../src/packaging/apt-repository.ts";
import { put, runTool, type Build } from "../../src/packaging/build.ts";
import { completionScript } from "../../src/packaging/completion-scripts.ts";
import { makeSbom } from "../../src/packaging/contents.ts";
import { helpTree } from "../../src/packaging/help-tree.ts";
import { manPage } from "../../src/packaging/man-page.ts";
import { findSigningKey, keyringName, putKeyring } from "../../src/packaging/signing.ts";
import { buildRelease, trialKey } from "../support/built-release.ts";
import { tempFolder } from "../support/temp-folder.ts";

test("a release replaces no other files, and one that fails leaves nothing", async () => {
  const folder = tempFolder();
  writeFileSync(join(folder, "notes"), "");
  await expect(buildRelease(folder)).rejects.toThrow("holds notes, which belongs to no release");
  await expect(buildRelease(join(folder, "out"), { run: tempFolder(), parts: [] })).rejects.toThrow("VERSION");
  expect(readdirSync(folder)).toEqual(["notes"]);
});

test("a key that is missing or ambiguous is refused before anything is built", async () => {
  trialKey("Ada <ada@example.com>", "Bob <bob@example.com>");
  const folder = tempFolder();
  await expect(buildRelease(join(folder, "out"), { sign: "example.com" })).rejects.toThrow("2 private keys");
  await expect(buildRelease(join(folder, "out"), { sign: "eve" })).rejects.toThrow("gpg failed");
  expect(readdirSync(folder)).toEqual([]);
});

/** Serves the folder as S3 does, where a path is a key in which dots mean nothing and `+` is a space. Returns its URL. */
async function objectStore(folder: string): Promise<string> {
  const objects = new Map(readdirSync(folder).map((name) => [`/vigo/${name}`, readFileSync(join(folder, name))]));
  const server = createServer(({ url = "" }, response) => {
    const bytes = objects.get(decodeURIComponent(url.replaceAll("+", " ")));
    response.writeHead(bytes === undefined ? 404 : 200, { "content-length": bytes?.length ?? 0 }).end(bytes);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/vigo`;
}

test("apt finds the packages of a signed repository, also in an object store, and refuses a changed index", async () => {
  const key = findSigningKey(trialKey());
  const out = tempFolder();
  const apt = tempFolder();
  const build = { out, time: new Date(0) } as Build;
  put(join(apt, "one/DEBIAN/control"), "Package: one\nVersion: 0.2.0+1.gabc\nArchitecture: all\nDescription: one\n");
  runTool(["dpkg-deb", "--build", join(apt, "one"), out]);
  putKeyring(build, key);
  makeAptRepository(build, key);
  const settings = `Dir "${apt}"; Dir::Etc "."; Dir::State "."; Dir::Cache "."; APT::Sandbox::User "root";`;
  put(join(apt, "own.conf"), settings);
  const fetchFrom = (source: string): Promise<unknown> => {
    put(join(apt, "sources.list"), `deb [signed-by=${join(out, keyringName)}] ${source}\n`);
    const script = "rm -rf lists *.deb; mkdir -p lists/partial; apt-get update; apt-get download one";
    const env = { PATH: process.env["PATH"], APT_CONFIG: "own.conf" };
    return promisify(execFile)("sh", ["-ec", script], { cwd: apt, env });
  };
  const [, suite] = /example\.com\/vigo (\S+)'/u.exec(readFileSync("docs/start/install.md", "utf8")) ?? [];
  // Machines that were set up for 0.2.0 have the suite `./`.
  for (const source of [`${await objectStore(out)} ${suite}`, `copy:${out} ${suite}`, `copy:${out} ./`]) {
    await fetchFrom(source);
    expect(readdirSync(apt)).toContain("one_0.2.0+1.gabc_all.deb");
  }
  runTool(["sh", "-ec", "sed -i s/0.2.0/0.3.0/ Packages; gzip -c Packages > Packages.gz"], out);
  await expect(fetchFrom(`copy:${out} ${suite}`)).rejects.toThrow(/Hash Sum mismatch|unexpected size/u);
});

test("the changelog begins with this version, and no release is above it for Debian or for agents", () => {
  const { version } = JSON.parse(readFileSync("package.json", "utf8")) as { version: string };
  expect(/^## (\S+)/mu.exec(readFileSync("docs/CHANGELOG.md", "utf8"))?.[1]).toBe(version);
  expect(softwareVersion.split("+")[0]).toBe(version);
  for (const released of [
    "0.1.0",
    "0.1.0+20261226061655.gab8d57b0",
    "0.2.0+20261231200208.gb6c7d851",
    "0.3.0+20270101220311.g944a26f9",
    "0.4.0+20270102200338.g4b9f9052",
    "0.5.0+20270104040008.g1432e582",
  ]) {
    runTool(["dpkg", "--compare-versions", released, "lt", `${version}+0.unknown`]);
    expect(isOlderVersion(released, `${version}+0.unknown`)).toBe(true);
  }
});

test("the bill of materials has a serial number, and names the system and the sources of its packages", () => {
  const out = tempFolder();
  const packages = Object.entries({ "base-files": "", libc6: "Source: glibc (2.36-9)\n" }).map(([name, source]) => {
    const fields = `Package: ${name}\n${source}Version: 2.36-9+b1\nArchitecture: amd64\n`;
    put(join(out, name, "DEBIAN/control"), fields);
    put(join(out, name, "usr/lib/os-release"), 'VERSION_ID="12"\nID=debian\n');
    execFileSync("dpkg-deb", ["--nocheck", "--build", name, `${name}_1.deb`], { cwd: out, stdio: "pipe" });
    return join(out, `${name}_1.deb`);
  });
  const sbomOf = (version: string): { serialNumber: string; components: object[] } => {
    makeSbom({ out, checkout: ".", run: ".build/run", version, time: new Date(0) } as Build, packages);
    return JSON.parse(readFileSync(join(out, "sbom.cdx.json"), "utf8")) as ReturnType<typeof sbomOf>;
  };
  const { serialNumber, components } = sbomOf("1");
  expect(serialNumber).toMatch(/^urn:uuid:[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/u);
  expect([sbomOf("1"), sbomOf("2")].map((one) => one.serialNumber === serialNumber)).toEqual([true, false]);
  expect(components.slice(-3)).toMatchObject([
    { type: "operating-system", name: "debian", version: "12" },
    { name: "base-files" },
    { purl: "pkg:deb/debian/libc6@2.36-9%2Bb1?arch=amd64&distro=debian-12&upstream=glibc%402.36-9" },
  ]);
});

test("every service of the compose file finds the host by its name", () => {
  const text = readFileSync("src/packaging/image/compose.yaml", "utf8");
  const { services } = parse(text, { merge: true }) as { services: Record<string, { extra_hosts?: string[] }> };
  for (const service of Object.values(services))
    expect(service.extra_hosts?.join()).toMatch(/^\$\{VIGO_HOST:-.+\}:host-gateway$/u);
});

test("the entrypoint closes what fsGroup has opened, and nothing that was opened otherwise", () => {
  const cwd = tempFolder();
  const text = readFileSync("src/packaging/image/entrypoint", "utf8").replaceAll("/srv/vigo", cwd);
  const modeAfter = (opening: string): string => {
    execFileSync("sh", ["-ec", `umask 077; mkdir -p secrets; : > secrets/key; ${opening}`], { cwd });
    return execFileSync("sh", ["-c", text, "sh", "stat", "-c%a", "secrets/key"], { cwd, stdio: "pipe" }).toString();
  };
  expect(modeAfter("chmod -R g+rwX .")).toBe("660\n");
  expect(modeAfter("chmod g+s . secrets")).toBe("600\n");
});

test("man page and completion have the commands and options of the help", async () => {
  const tree = await helpTree("", "vigocli", ["envoys", "token"]);
  const odd = { words: ["odd"], text: ".so a\\b 'c'", commands: [], options: [] };
  const page = manPage({ version: "1", time: new Date(0) }, "vigocli", [...tree, odd]);
  expect(page).toContain(".SS vigocli envoys token create\n");
  expect(page).toContain(".TP\n\\fB\\-\\-count <n>\\fR\nhow many machines");
  expect(page).toContain("\n\\&.so a\\eb \\(aqc\\(aq\n");
  const press = `COMP_WORDS=("$@") COMP_CWORD=$(($# - 1)); _x x "\${@: -1}" "\${@: -2:1}"; echo -n "\${COMPREPLY[@]}"`;
  const script = completionScript("bash", "x", tree) + press;
  const offers = (line: string): string =>
    execFileSync("bash", ["-c", script, "bash", ...`x envoys token ${line}`.split(" ")], { encoding: "utf8" });
  expect(["cr", "create web1 --cou", "create --out "].map(offers)).toEqual(["create", "--count", ""]);
});

test.each([
  ['"/opt/my agent/bin/vigo" run --state /var/vigo', "/usr/bin/vigo run --state /var/vigo"],
  ["/usr/bin/env node --no-opt /src/bin/vigo.mjs run", "/usr/bin/vigo run"],
  ["/usr/bin/npx vigo run", "/usr/bin/vigo run"],
  ["/usr/bin/node .build/run/src/programs/agent/main.js run", "/usr/bin/vigo run"],
  ["/bin/tar -cf backup /var/lib/vigo", null],
  ["/usr/local/bin/vigocli doctor", null],
  ["/usr/bin/node /other/agent/main.js", null],
])("a unit that starts %s", (command, adopted) => {
  const folder = tempFolder();
  writeFileSync(join(folder, "a.service"), `[Service]\nExecStart=${command}\nNice=3\n`);
  execFileSync("sh", ["-ec", 'name=vigo; . src/packaging/debian/units.sh; units="$0"; adopt_units agent', folder]);
  expect(readFileSync(join(folder, "a.service"), "utf8")).toBe(`[Service]\nExecStart=${adopted ?? command}\nNice=3\n`);
});
