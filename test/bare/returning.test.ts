/** A machine with the Debian package of an earlier release returns to today's server, and its policy upgrades it. */
import { expect, test } from "vitest";
import { bootstrapLine, buildRelease, runningAgents, trialKey, versionIn } from "../support/built-release.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { earlierRelease, Site } from "./site.ts";

const slowly = { interval: 2_000 };

test("RL-8 an agent from the package of 0.2.0 returns, is upgraded by a package resource, and converges", async () => {
  const today = tempFolder();
  await buildRelease(today, { sign: trialKey() });
  const version = versionIn(today);
  const site = new Site(["east", "web1.east"], { earlier: earlierRelease("b6c7d85"), today });
  const east = await site.boot("east", "bookworm");
  const web = await site.boot("web1.east", "bookworm");
  const publish = (...resources: readonly string[]): string =>
    east(`cd /srv/vigo/stacks; mkdir -p configcrates
      echo '[{match: "*", crates: [base]}]' > envoys.vgo
      echo 'resources: [${resources.join(", ")}]' > configcrates/base.vgo
      vigocli config publish --yes`);
  const motd = (): string => web("cat /etc/motd");
  const listed = (): unknown => JSON.parse(east("vigocli envoys list -o json"));

  east(`apt-get install -y /mnt/earlier/vigosrv_*.deb
    sed -i 's/interval: 5m/interval: 5s/' /etc/vigo/server.yaml; systemctl restart vigosrv`);
  web("apt-get install -y /mnt/earlier/vigo_*.deb");
  expect(web(bootstrapLine(east, "web1.east.example.com"))).toContain("nothing is fetched");
  publish("{file: /etc/motd, content: before}");
  await expect.poll(motd, slowly).toBe("before");
  const key = web("vigo status | grep ^key; systemctl stop vigo");

  east("apt-get install -y /mnt/today/vigosrv_*.deb");
  publish("{file: /etc/motd, content: returned}");
  web("systemctl start vigo");
  await expect.poll(motd, slowly).toBe("returned");
  expect(web("vigo --version")).toMatch(/^0\.2\.0/u);

  web("install -m 0644 /mnt/today/vigo-archive-keyring.gpg /etc/apt/keyrings/; rm -f /etc/apt/sources.list");
  const source = "deb [signed-by=/etc/apt/keyrings/vigo-archive-keyring.gpg] file:/mnt/today /";
  const upgrade = [
    `{file: /etc/apt/sources.list.d/vigo.list, content: "${source}"}`,
    `{package: vigo, version: "${version}"}`,
  ];
  publish(...upgrade);
  await expect.poll(listed, slowly).toMatchObject({ envoys: [{ status: "converged", agent: { version } }] });
  expect(web(`vigo status | grep ^key; ${runningAgents}; dpkg --audit`)).toBe(`${key}\n/usr/bin/vigo`);

  // An agent of 0.2.0 cannot read the check of a link.
  publish(...upgrade, '{symlink: /etc/greeting, target: motd, check: "true"}');
  await expect.poll(listed, slowly).toMatchObject({ envoys: [{ status: "converged", policyVersion: 4 }] });
  expect(web("cat /etc/greeting")).toBe("returned");
});
