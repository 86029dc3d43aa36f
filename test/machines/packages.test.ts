/** The Debian packages, built and installed once. `npm run bare` tries their whole life on bare machines. */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { bootstrapLine, buildRelease, runningAgents, shellOf, versionIn } from "../support/built-release.ts";
import { MachineDisk } from "../support/machine-disk.ts";
import { Network } from "../support/namespaces.ts";
import { canRunSystemd } from "../support/systemd-machine.ts";

test.skipIf(!canRunSystemd)("packages install, and take an agent over", async () => {
  const disk = new MachineDisk("3g");
  const release = disk.path("/srv/release");
  await buildRelease(release);
  execFileSync("sha256sum", ["--check", "SHA256SUMS"], { cwd: release });
  const sbom = readFileSync(`${release}/sbom.cdx.json`, "utf8");
  for (const name of ["generic/node", "npm/fastify", "npm/preact"]) expect(sbom).toContain(`pkg:${name}@`);
  expect(sbom).not.toContain("vitest");
  expect(readFileSync(`${release}/LICENSES`, "utf8")).toMatch(/node_modules\/preact\/LICENSE.*Node\.js 24/su);

  const sh = shellOf(await disk.boot(new Network(1).machines[0]?.namespace));
  // The database of dpkg is empty here, and a host that is a container forbids services.
  const install = (name: string): string => sh(`dpkg --force-depends -i /srv/release/${name}_*.deb`);
  sh("rm -f /usr/sbin/policy-rc.d; hostname localhost; echo 127.0.0.1 localhost > /etc/hosts");
  sh("chmod 700 /var/lib/vigo");
  install("vigosrv");
  expect(sh("vigocli config validate")).toContain("/etc/vigo/server.yaml: valid");
  expect(sh("stat -c '%U:%G %a' /srv/vigo /etc/vigo/server.yaml")).toBe("vigosrv:vigosrv 700\nroot:root 644");
  expect(sh("ls /usr/share/vigosrv")).toBe("alerts.yml\ndashboard.json\nserver.yaml");
  expect(sh("systemctl is-enabled vigosrv-backup.timer; systemctl is-active vigosrv-backup.timer")).toBe(
    "enabled\nactive",
  );
  const backUp = "systemctl start vigosrv-backup; ls /var/backups/vigo";
  expect(sh(backUp)).toBe("");
  sh("(umask 077; head -c 24 /dev/urandom | base64 > /etc/vigo/backup.pass)");
  expect(sh("vigocli doctor --filter check=backup")).toMatch(/^backup +warning/mu);
  const backup = sh(backUp);
  expect(backup).toMatch(/^localhost-\S+\.backup$/u);
  expect(sh("vigocli doctor --filter check=backup")).toMatch(/^backup +ok +the last good backup/mu);
  sh(`${bootstrapLine(sh, "web1.example.com")} --hostname web1.example.com --runtime bundled`);
  await expect.poll(() => sh(runningAgents)).toMatch(/^\/opt\/vigo\/releases\/\w+\/vigo$/u);
  const key = sh("vigo status | grep ^key");
  install("vigo");
  await expect.poll(() => sh(runningAgents)).toBe("/usr/bin/vigo");
  expect(sh("vigo --version; vigo status | grep ^key")).toBe(`${versionIn(release)}\n${key}`);
  sh("dpkg --purge vigo vigosrv");
  expect(sh(runningAgents)).toBe("");
  expect(sh("systemctl list-timers --all --no-legend 'vigosrv*'; ls /var/backups/vigo")).toBe(backup);
});
