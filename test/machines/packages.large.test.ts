/**
 * The Debian packages, built once: they install, and the guides of the manual can be followed with them as they are
 * printed. `npm run test:bare` tries their whole life on bare machines.
 */
import { execFileSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { bootstrapLine, buildRelease, runningAgents, shellOf, versionIn } from "../support/built-release.ts";
import { canFollowGuides, GuideSite } from "../support/guide-site.ts";
import { MachineDisk } from "../support/machine-disk.ts";
import { Network } from "../support/namespaces.ts";
import { longTest } from "../support/timeouts.ts";
import { canRunSystemd } from "../support/systemd-machine.ts";
import { addCloudInit, hasCloudTools, instanceOf } from "../support/cloud-image.ts";

const release = mkdtempSync(join(tmpdir(), "vigo-test-"));
beforeAll(() => buildRelease(release), longTest.timeout);
afterAll(() => rmSync(release, { recursive: true }));

test.skipIf(!canRunSystemd)("packages install, and take an agent over", async () => {
  const disk = new MachineDisk("3g");
  cpSync(release, disk.path("/srv/release"), { recursive: true });
  execFileSync("sha256sum", ["--check", "SHA256SUMS"], { cwd: release });
  const sbom = readFileSync(`${release}/sbom.cdx.json`, "utf8");
  for (const name of ["generic/node", "npm/fastify", "npm/preact"]) expect(sbom).toContain(`pkg:${name}@`);
  expect(sbom).not.toContain("vitest");
  expect(readFileSync(`${release}/LICENSES`, "utf8")).toMatch(/node_modules\/preact\/LICENSE.*Node\.js 26/su);

  const sh = shellOf(await disk.boot(new Network(1).machines[0]?.namespace));
  // The database of dpkg is empty here, and a host that is a container forbids services.
  const install = (name: string): string => sh(`dpkg --force-depends -i /srv/release/${name}_*.deb`);
  sh("rm -f /usr/sbin/policy-rc.d; hostname localhost; echo 127.0.0.1 localhost > /etc/hosts");
  sh("chmod 700 /var/lib/vigo");
  install("vigosrv");
  expect(sh("vigocli config validate")).toContain("/etc/vigo/server.yaml: valid");
  expect(sh("stat -c '%U:%G %a' /srv/vigo /etc/vigo/server.yaml")).toBe("vigosrv:vigosrv 700\nroot:root 644");
  const reload = "systemctl reload vigosrv 2>/dev/null && echo done || echo failed; systemctl is-active vigosrv";
  expect(sh(`echo 'nonsense: 1' >> /etc/vigo/server.yaml; ${reload}`)).toBe("failed\nactive");
  expect(sh(`sed -i /^nonsense/d /etc/vigo/server.yaml; ${reload}`)).toBe("done\nactive");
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
  expect(sh("vigocli doctor --filter check=backup")).toMatch(/^backup +ok +the last successful backup/mu);
  sh(`${bootstrapLine(sh, "web1.example.com")} --hostname web1.example.com --runtime bundled`);
  await expect.poll(() => sh(runningAgents)).toMatch(/^\/opt\/vigo\/releases\/\w+\/vigo$/u);
  const key = sh("vigo status | grep ^key");
  install("vigo");
  await expect.poll(() => sh(runningAgents)).toBe("/usr/bin/vigo");
  expect(sh("vigo --version; vigo status | grep ^key")).toBe(`${versionIn(release)}\n${key}`);
  const renewed = `${bootstrapLine(sh, "web2.example.com")} --hostname web2.example.com --new-key`;
  expect(sh(`${renewed} >/dev/null; vigo status -o name; systemctl is-active vigo`)).toBe("web2.example.com\nactive");
  // cloud-init writes its files before it installs packages.
  sh(
    "dpkg --purge vigo; chmod 755 /var/lib/vigo; vigocli envoys token create '{id}.example.com' > /var/lib/vigo/enroll.conf",
  );
  install("vigo");
  await expect.poll(() => sh("vigo status"), { interval: 1_000 }).toMatch(/ephemeral.*contact: +served/su);
  sh("dpkg --purge vigo vigosrv");
  expect(sh(runningAgents)).toBe("");
  expect(sh("systemctl list-timers --all --no-legend 'vigosrv*'; ls /var/backups/vigo")).toBe(backup);
});

test.skipIf(!canRunSystemd)("only a new server on a host with IPv6 gets [::], and it starts without IPv6", async () => {
  const disk = new MachineDisk("3g");
  execFileSync("sh", ["-c", 'cp "$0"/vigosrv_*.deb "$1"', release, disk.path("/srv")]);
  const [{ namespace, address } = expect.fail()] = new Network(1, "both").machines;
  const sh = shellOf(await disk.boot(namespace, "east.example.com"));
  const listening = "ss -Hltn | awk '{print $4}' | sort | xargs";
  const install = (): string => sh(`dpkg --force-depends -i /srv/*.deb >/dev/null 2>&1; ${listening}`);
  const ipv4 = "0.0.0.0:1530 0.0.0.0:8443";
  const both = "*:1530 *:8443";
  sh("rm -f /usr/sbin/policy-rc.d");
  expect(install()).toBe(both);

  // To the server this is as a kernel that was started with ipv6.disable=1.
  const unit = "/etc/systemd/system/vigosrv.service.d";
  sh(`mkdir ${unit}; printf '[Service]\\nRestrictAddressFamilies=~AF_INET6\\n' > ${unit}/ipv4.conf`);
  expect(sh(`systemctl daemon-reload; systemctl restart vigosrv; ${listening}`)).toBe(ipv4);
  sh(`curl -fsk --noproxy '*' https://${address}:8443/healthz; rm -r ${unit}`);

  sh("dpkg --purge vigosrv");
  expect(install(), "on the data of an earlier server").toBe(ipv4);
  expect(install(), "an upgrade").toBe(ipv4);
  sh("dpkg --purge vigosrv; rm -r /srv/vigo");
  execFileSync("ip", ["netns", "exec", namespace, "sh", "-c", "echo 1 > /proc/sys/net/ipv6/conf/all/disable_ipv6"]);
  expect(install(), "with IPv6 disabled").toBe(ipv4);
});

describe.skipIf(!canFollowGuides)("the guides", () => {
  test("a first server is restored, gets a standby, fails over, comes back and is replaced", longTest, async () => {
    const site = new GuideSite(release, ["alpha", "beta", "web1", "vault"]);
    await site.setUpServer("alpha");
    for (const name of ["web1", "vault"]) await site.setUp(name);
    await site.follow("start/first-hour.md", { fill: { PIN: /sha256\/\/(\S+)'/gu, TEXT: /^(vigot1-\S+)/gmu } });
    await site.follow("operating/backup.md", { part: "Switch on nightly backups" });

    await site.setUpServer("alpha");
    await site.follow("operating/backup.md", { part: "Restore the server" });
    await site.follow("operating/backup.md", { part: "Afterwards, on a standalone server" });

    await site.setUpServer("beta");
    await site.follow("operating/standby.md");
    await site.switchOff("alpha");
    await site.follow("incidents/dead-bolt.md", { part: "Fail over" });
    await site.switchOn("alpha");
    await site.follow("incidents/dead-bolt.md", { part: "Come back" });

    await site.switchOff("alpha");
    await site.follow("incidents/dead-bolt.md", { part: "Fail over" });
    await site.setUpServer("alpha");
    await site.follow("operating/moving-envoys.md", { part: "A lost primary" });
  });

  test("two servers become a spanner, in which a rollout halts and a bolt is drained", longTest, async () => {
    const site = new GuideSite(release, ["east", "west", "db1"]);
    for (const name of ["east", "west"]) await site.setUpServer(name);
    for (const part of ["The first bolt", "Each further bolt", "See that it worked"])
      await site.follow("start/first-spanner.md", { part });

    await site.setUp("db1");
    const east = site.shellOf("east");
    site.shellOf("db1")(bootstrapLine(east, "db1.example.com"));
    await expect.poll(() => east("vigocli envoys list --source fanout"), { interval: 2_000 }).toContain("online");
    for (const part of ["Before you begin", "A first staged publish", "After a halt"])
      await site.follow("policy/rollouts.md", { part, on: "east" });
    await site.follow("operating/moving-envoys.md", { part: "Patch a server", on: "east" });
  });

  test("a spanner with a standby and two machines needs no IPv4", longTest, async () => {
    const site = new GuideSite(release, ["east", "west", "north", "web1", "db1"], "ipv6");
    for (const name of ["east", "west", "north"]) await site.setUpServer(name);
    for (const name of ["web1", "db1"]) await site.setUp(name);
    const east = site.shellOf("east");
    const west = site.shellOf("west");
    const north = site.shellOf("north");
    const poll = (read: () => string) => expect.poll(read, { interval: 2_000 });
    const spanner = "start/first-spanner.md";
    for (const part of ["The first bolt", "Each further bolt"]) await site.follow(spanner, { part });
    await site.follow(spanner, { part: "See that it worked", words: { multicast: "stream" } });
    await site.follow(spanner, { part: "Each further bolt", words: { west: "north", db: "spare" } });
    const words = { alpha: "east", beta: "north" };
    const fill = { PIN: /sha256\/\/(\S+)'/gu, TEXT: /^(vigot1-\S+)/gmu };
    for (const part of ["2. Make an enrollment token", "3. Install the agent", "4. Write a policy", "6. Publish it"])
      await site.follow("start/first-hour.md", { part, fill, words });
    site.shellOf("db1")(bootstrapLine(west, "db1.example.com"));
    await poll(() => west("vigocli envoys list")).toMatch(/^db1\.example\.com +west +converged/mu);

    // "Pairs in a spanner" needs only the settings.
    east("echo 'peers: {standby: north, sync: one}' >> /etc/vigo/server.yaml; systemctl reload vigosrv");
    north("echo 'peers: {standby_of: [east]}' >> /etc/vigo/server.yaml; systemctl reload vigosrv");
    await poll(() => east("vigocli peer status")).toMatch(/copy: +complete.*1 of 1 know/su);
    const troubles = "vigocli doctor --no-headers | grep -E '  (warning|failed)  ' | grep -v ^backup || true";
    for (const sh of [east, west, north]) await poll(() => sh(troubles)).toBe("");
    await site.follow("operating/standby.md", { part: "Rehearse it", words });
    await site.switchOff("east");
    await site.follow("incidents/dead-bolt.md", { part: "Fail over", words });
    north(
      "sed -i 's/is managed/is still managed/' /srv/vigo/stacks/configcrates/motd.vgo; vigocli config publish --yes || test $? = 3",
    );
    for (const name of ["web1", "db1"]) await poll(() => site.shellOf(name)("cat /etc/motd")).toContain("still");
  });

  test.skipIf(!hasCloudTools())(
    "an autoscaling group starts behind a proxy in an outage, and ends",
    longTest,
    async () => {
      const page = "operating/autoscaling.md";
      const group = ["one", "two", "three"];
      const site = new GuideSite(release, ["east", "image", ...group]);
      const poll = (read: () => string) => expect.poll(read, { interval: 1_000 });
      await site.setUpServer("east");
      await site.follow(page, { part: "Prepare the server" });
      const east = site.shellOf("east");
      const listed = (): string => east("vigocli envoys list -o name 2>/dev/null | sort");
      const startForgettingAfter = (span: string): string =>
        east(`sed -i '/^envoys:/d' /etc/vigo/server.yaml; echo 'envoys: {forget_after: ${span}}' >> /etc/vigo/server.yaml
        systemctl restart vigosrv`);
      east(`systemctl stop vigosrv; sed -i 's/interval: 20s/interval: 2s/' /etc/vigo/server.yaml
      printf 'Port 3128\\nBasicAuth vigo s3cret\\nConnectPort 1530\\n' > proxy.conf; tinyproxy -c proxy.conf >/dev/null 2>&1`);

      await site.setUp("image");
      const image = site.diskOf("image");
      execFileSync("sh", ["-c", 'cp "$0"/vigo_*.deb "$1"', release, image.path("/srv")]);
      addCloudInit(image, site.shellOf("image"));
      // Only the proxy knows the server's name.
      site.shellOf("image")(`dpkg --force-depends -i /srv/*.deb; rm /srv/*.deb
      sed -i s/east/proxy/g /etc/hosts; rm -f /etc/resolv.conf`);
      expect(site.shellOf("image")("ls -A /var/lib/vigo")).toBe("");
      await site.switchOff("image");

      const [userData = ""] = /^#cloud-config\n[^`]*/mu.exec(readFileSync(join("docs", page), "utf8")) ?? [];
      for (const name of group) {
        // On the third, the token file comes after the service has had its turn.
        const disk = instanceOf(image, name, userData.replace("TOKEN", east("cat token.txt")), name !== "three");
        const sh = await site.boot(name, disk);
        expect(sh("systemctl start cloud-init; hostname")).toBe("ip-10-0-3-7");
        await poll(() => sh("vigo status")).toMatch(/not enrolled.*proxy\.example\.com.*status 500/su);
      }
      startForgettingAfter("10s");
      const nameOf = (name: string): string => site.shellOf(name)("vigo status -o name");
      for (const name of group) {
        const sh = site.shellOf(name);
        await poll(() => sh("cat /etc/motd || true")).toMatch(/^This web server is \d{8}-\d{16}\.web\.prod\./u);
        expect(sh("ls /var/lib/vigo")).not.toContain("enroll");
      }
      await poll(listed).toBe(group.map(nameOf).sort().join("\n"));
      await poll(() => east("vigocli envoys list | grep -c converged || true")).toBe("3");

      for (const name of ["one", "two"]) await site.switchOff(name);
      const last = nameOf("three");
      await poll(listed).toBe(last);

      startForgettingAfter("1h");
      const three = site.shellOf("three");
      expect(three("systemctl stop vigo; vigo status")).not.toContain("has left");
      expect(listed()).toBe(last);
      three("systemctl start vigo");
      await poll(() => three("vigo status")).toContain("runs, process");
      expect(three("vigo leave; systemctl is-active vigo")).toMatch(/has left the fleet.*\nactive$/u);
      await poll(listed).toBe("");
      three("systemctl restart vigo");
      await poll(listed).toBe(last);
      expect(three("systemctl start shutdown.target; ip -brief link show eth0")).toContain("DOWN");
      await poll(listed).toBe("");
    },
  );
});
