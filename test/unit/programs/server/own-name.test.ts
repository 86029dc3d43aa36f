/** The name of a server with `hostname: auto`, from one start to the next. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readServerConfig } from "../../../../src/adapters/config/server-config.ts";
import { addressesInHosts } from "../../../../src/adapters/os/hosts-file.ts";
import type { Log } from "../../../../src/adapters/os/log.ts";
import { findOwnName, saveOwnName } from "../../../../src/programs/server/own-name.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

interface Machine {
  readonly short?: string;
  readonly hosts?: string;
  readonly hostname?: string;
}

/** Returns the server's name at a start at which `hostname -f` prints `answer`. */
function start(
  folder: string,
  answer: string,
  { short = "east", hosts = "", hostname = "auto" }: Machine = {},
): string {
  writeFileSync(join(folder, "hosts"), hosts);
  const inHosts = (name: string): string[] => addressesInHosts(name, join(folder, "hosts"));
  const fullHostname = (dataDir: string): string => findOwnName(short, dataDir, () => answer, inHosts).name;
  const text = `server: {data_dir: ., hostname: ${hostname}}`;
  const read = readServerConfig(text, "server.yaml", { hostname: short, fullHostname, folder });
  if (!read.ok) return expect.fail();
  saveOwnName(read.config, { warn: () => undefined } as unknown as Log);
  return read.config.hostname;
}

test.each<[string, string, Machine, string]>([
  ["the resolver fails", "", {}, "east.example.com"],
  ["the resolver falls back to the short name", "east\n", {}, "east.example.com"],
  ["/etc/hosts has other names", "", { hosts: "10.0.0.1 east2 # east\n#10.0.0.2 east" }, "east.example.com"],
  ["the machine has another domain", "east.example.net\n", {}, "east.example.net"],
  ["the machine has another name, and the resolver fails", "", { short: "eas" }, "eas"],
  ["/etc/hosts gives it no domain", "east\n", { hosts: "127.0.1.1\tEast\n" }, "east"],
])("the name of east.example.com when %s, and at a later start without DNS", (_what, answer, machine, name) => {
  const folder = tempFolder();
  expect(start(folder, "east.example.com\n")).toBe("east.example.com");
  expect([start(folder, answer, machine), start(folder, "", machine)]).toEqual([name, name]);
});

test("a name from server.yaml is not kept, and ends the one that was", () => {
  const folder = tempFolder();
  start(folder, "east.example.com\n");
  start(folder, "", { hostname: "east.example.net" });
  expect(start(folder, "")).toBe("east");
});

test("a record that can be neither read nor written keeps no server from starting", () => {
  const folder = tempFolder();
  mkdirSync(join(folder, "last-hostname"));
  expect([start(folder, "east.example.com\n"), start(folder, "")]).toEqual(["east.example.com", "east"]);
});
