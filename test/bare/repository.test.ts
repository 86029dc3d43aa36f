/** The signed apt repository of a release on bare Debian 12 and 13, and what lintian says of its packages. */
import { readdirSync } from "node:fs";
import { beforeEach, describe, expect, test } from "vitest";
import { runTool } from "../../src/packaging/build.ts";
import { bootstrapLine, runningAgents, versionIn } from "../support/built-release.ts";
import { earlierRelease, releases, requireReleases, Site } from "./site.ts";

beforeEach(requireReleases);

/** The lines of docs/start/install.md, for the repository at /mnt/NAME. */
function addSource(name: string): string {
  return `install -m 0644 /mnt/${name}/vigo-archive-keyring.gpg /etc/apt/keyrings/
    echo 'deb [signed-by=/etc/apt/keyrings/vigo-archive-keyring.gpg] file:/mnt/${name} /' > /etc/apt/sources.list.d/vigo.list
    rm -f /etc/apt/sources.list; apt-get update`;
}

test("lintian finds no error that the packages do not give a reason for", () => {
  const packages = readdirSync(releases.next).filter((name) => name.endsWith(".deb"));
  expect(packages).toHaveLength(3);
  const said = runTool(["sh", "-c", 'lintian --allow-root "$@" || [ $? = 2 ]', "sh", ...packages], releases.next);
  expect(said.split("\n").filter((line) => line.startsWith("E:"))).toEqual([]);
});

describe.each(["bookworm", "trixie"] as const)("%s", (suite) => {
  test("PK-10 apt upgrades the packages of 0.1.0, and then to the next release", async () => {
    const site = new Site(["east"]);
    site.share("earlier", earlierRelease("ab8d57b"));
    const sh = await site.boot("east", suite);
    sh("apt-get install -y /mnt/earlier/*.deb");
    sh(bootstrapLine(sh, "east.example.com"));
    const keys = "vigocli spanner identity | grep ^key; vigo status | grep ^key";
    const before = sh(keys);
    for (const release of ["first", "next"] as const) {
      expect(sh(addSource(release))).not.toMatch(/^[WE]:/mu);
      sh("apt-get upgrade -y");
      const version = versionIn(releases[release]);
      expect(sh("vigosrv --version; vigocli --version; vigo --version")).toBe([version, version, version].join("\n"));
      await expect.poll(() => sh("vigocli envoys list -o wide"), { interval: 2_000 }).toContain(version);
      expect(sh(keys)).toEqual(before);
      expect(sh(runningAgents)).toBe("/usr/bin/vigo");
    }
  });

  test("vigocli installs alone and beside a server, whose own vigocli is then used", async () => {
    const sh = await new Site(["east"]).boot("east", suite);
    sh(`${addSource("next")}; apt-get install -y vigocli`);
    expect(sh("vigocli --version; command -v vigosrv || true")).toBe(versionIn(releases.next));
    const server = "apt-get install -y /mnt/first/vigosrv_*_$(dpkg --print-architecture).deb";
    for (const change of [server, "apt-get purge -y vigocli", "apt-get install -y vigocli"]) {
      sh(`${change}; vigocli status; test -f /usr/share/man/man1/vigocli.1.gz`);
      expect(sh("vigocli --version")).toBe(versionIn(releases.first));
    }
    sh("apt-get purge -y vigosrv");
    expect(sh("vigocli --version")).toBe(versionIn(releases.next));
    sh("apt-get install -y vigosrv; vigocli status; apt-get purge -y vigosrv vigocli");
    expect(sh("dpkg-divert --list '*vigo*'; find /usr -name '*vigo*'")).toBe("");
  });

  test("apt takes nothing from a repository that was changed, or that another key has signed", async () => {
    const sh = await new Site(["east"]).boot("east", suite);
    sh(
      `${addSource("next")}; for file in /mnt/next/vigocli_*.deb; do printf x | dd of=$file seek=9999 bs=1 conv=notrunc; done`,
    );
    expect(sh("! apt-get install -y vigocli")).toContain("Hash Sum mismatch");
    sh("cp /usr/share/keyrings/debian-archive-keyring.gpg /etc/apt/keyrings/vigo-archive-keyring.gpg");
    expect(sh("rm -r /var/lib/apt/lists; ! apt-get update")).toContain("is not signed");
  });
});
