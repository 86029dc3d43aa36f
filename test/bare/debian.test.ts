/** The life of the packages on bare Debian 12 and 13, by the lines of the manual. */
import { cpSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, test } from "vitest";
import { bootstrapLine, ownProcessor, runningAgents, versionIn, type RootShell } from "../support/built-release.ts";
import { releases, requireReleases, Site } from "./site.ts";

const slowly = { interval: 2_000 };
const identity = "vigocli spanner identity | grep ^key";
const agentKey = "vigo status | grep ^key";

beforeEach(requireReleases);

function install(name: "vigo" | "vigosrv", release: keyof typeof releases = "first"): string {
  return `apt-get install -y --allow-downgrades /mnt/${release}/${name}_*_$(dpkg --print-architecture).deb`;
}

const license = "vigocli spanner prepare --spanner-id example-prod --authority-key /mnt/authority.key";

function makeBolt(sh: RootShell, name: string): void {
  sh(install("vigosrv"));
  sh(`vigocli doctor; [ -e /mnt/authority.key ] || vigolicense keygen --out /mnt/authority.key
    (umask 077; ${license} --patterns '*.${name}.example.com')
    sed -i 's/interval: 5m/interval: 5s/' /etc/vigo/server.yaml
    vigocli config validate; systemctl restart vigosrv`);
}

async function expectApplied(server: RootShell, machine: RootShell, text: string): Promise<void> {
  server(`cd /srv/vigo/stacks; mkdir -p configcrates
    echo '[{match: "*", crates: [motd]}]' > envoys.vgo
    echo 'resources: [{file: /etc/motd, content: ${text}}]' > configcrates/motd.vgo
    vigocli config publish --yes`);
  await expect.poll(() => machine("cat /etc/motd"), slowly).toBe(text);
}

describe.each(["bookworm", "trixie"] as const)("%s", (suite) => {
  test("PK-10 founded, joined, enrolled, upgraded, backed up, lost, restored, downgraded", async () => {
    const site = new Site(["east", "west", "web1.east"]);
    let east = await site.boot("east", suite);
    const west = await site.boot("west", suite);
    const web = await site.boot("web1.east", suite);
    expect(web("for tool in node npm cc; do command -v $tool || true; done; cat /proc/1/comm")).toBe("systemd");
    makeBolt(east, "east");
    makeBolt(west, "west");
    east("vigocli spanner init --recovery-out recovery.key; vigocli spanner bolt invite > /mnt/invite");
    west("vigocli spanner bolt join --code-file /mnt/invite");
    web(bootstrapLine(west, "web1.east.example.com"));
    await expectApplied(east, web, "installed");
    west("vigocli config pull --yes; vigocli config publish --dry-run");
    const key = east(identity);

    for (const sh of [east, west]) sh(install("vigosrv", "next"));
    expect(east("vigocli spanner bolt show east")).toContain(versionIn(releases.next));
    await expectApplied(east, web, "upgraded");
    east("vigocli envoys upgrade --pattern '*' --yes");
    expect(web("vigo --version")).toBe(versionIn(releases.next));
    web("mkdir -p /tmp/s/configcrates; echo 'resources: [{directory: /a}]' > /tmp/s/configcrates/a.vgo");
    expect(web("vigo apply /tmp/s --crate a --hostname web1 --root /tmp/try")).toContain("1 changed");

    const passphrase = "--passphrase-file /mnt/passphrase";
    east(`umask 077; echo correct horse battery > /mnt/passphrase; vigocli backup create /mnt/backup ${passphrase}`);
    const library = "install -D -t /usr/lib/vigocli libatomic.so.1";
    const laptop = `tar -xzf /mnt/first/vigocli-*-${ownProcessor}.tgz; ${library}; ./vigocli`;
    web(`${laptop} backup verify /mnt/backup ${passphrase}`);
    east = await site.boot("east", suite, "new");
    east(`${install("vigosrv", "next")}; systemctl stop vigosrv`);
    east(`vigocli backup restore /mnt/backup ${passphrase} --replace --yes; ${license}; systemctl start vigosrv`);
    expect(east(identity)).toBe(key);
    // A restored bolt refuses a publish until it has caught up.
    await expect.poll(() => east("vigocli status -o json"), slowly).not.toMatch(/"state": *"behind"/u);
    await expectApplied(east, web, "restored");

    east(install("vigosrv"));
    east = await site.boot("east", suite, "new");
    expect(east("systemctl reload vigosrv; vigosrv --version")).toBe(versionIn(releases.first));
    await expectApplied(east, web, "downgraded");
  });

  test("PK-10 remove keeps settings and keys, and purge keeps the server's data alone", async () => {
    const sh = await new Site(["east"]).boot("east", suite);
    sh(install("vigosrv"));
    expect(sh(install("vigo"))).toContain("not enrolled");
    const line = bootstrapLine(sh, "east.example.com");
    expect(sh(line)).toContain("nothing is fetched");
    const keys = `${identity}; ${agentKey}; tail -1 /etc/vigo/server.yaml; systemctl is-enabled vigo vigosrv`;
    const before = sh(`echo '# mine' >> /etc/vigo/server.yaml; ${keys}`);
    for (const release of ["next", "first"] as const) {
      sh(install("vigo", release));
      await expect.poll(() => sh(runningAgents)).toBe("/usr/bin/vigo");
      expect(sh("vigo --version")).toBe(versionIn(releases[release]));
    }
    sh("vigosim list; apt-get remove -y vigo vigosrv");
    expect(sh(`${runningAgents}; ss -Hltn; find /usr -name '*vigo*'`)).toBe("");
    sh(`${install("vigosrv")}; ${install("vigo")}; systemctl is-active vigo`);
    expect(sh(keys)).toBe(before);

    sh(`apt-get remove -y vigo; ${line}; apt-get purge -y vigo; systemctl is-active vigo`);
    expect(sh(keys)).toBe(before);
    sh(`${install("vigo")}; apt-get purge -y vigo vigosrv`);
    expect(sh("find /etc /opt /srv /usr /var/lib -name '*vigo*' -prune")).toBe("/srv/vigo");
  });

  test("a server of a released checkout and the agent of its /bootstrap become packages", async () => {
    const site = new Site(["east"]);
    site.shareNode();
    cpSync("test/released/91571c5/programs.tar.gz", join(site.shared, "programs.tar.gz"));
    let sh = await site.boot("east", suite);
    const unit = "/etc/systemd/system/fleet.service";
    sh(`cp /mnt/node /usr/local/bin/; mkdir /opt/checkout /etc/vigo; tar -xzf /mnt/programs.tar.gz -C /opt/checkout
      for pair in vigosrv:server vigocli:cli; do
        main=/opt/checkout/run/src/\${pair#*:}/main.js
        sed -i '1i #!/usr/bin/env node' $main; chmod +x $main; ln -s $main /usr/local/bin/\${pair%:*}
      done
      echo 'server: {data_dir: /var/fleet}' > /etc/vigo/server.yaml
      printf '%s\\n' [Unit] [Service] 'ExecStart=/usr/local/bin/vigosrv --config /etc/vigo/server.yaml' Nice=3 \
        [Install] WantedBy=multi-user.target > ${unit}
      systemctl enable --now fleet`);
    const isUp = "curl -fsk -o /dev/null https://localhost:8443/bootstrap; echo $?";
    await expect.poll(() => sh(`set +e; ${isUp}`), slowly).toBe("0");
    const token = sh("cd /etc/vigo; vigocli envoys token create east.example.com --quiet");
    sh(`curl -fsSk https://localhost:8443/bootstrap | sh -s -- --token ${token} --prefix /opt/agent --state /var/vigo`);
    const keys = `${identity}; vigo status --state /var/vigo | grep ^key`;
    const before = sh(`cd /etc/vigo; ${keys}`);

    sh(`${install("vigosrv")}; ${install("vigo")}; rm -r /opt/checkout /usr/local/bin/node`);
    await expect.poll(() => sh(runningAgents)).toBe("/usr/bin/vigo");
    sh = await site.boot("east", suite);
    await expect.poll(() => sh(`set +e; ${isUp}`), slowly).toBe("0");
    expect(sh(keys)).toBe(before);
    expect(sh(`grep Nice ${unit}; ls /opt/agent; systemctl is-active vigosrv || true`)).toBe("Nice=3\nbin\ninactive");
    await expect.poll(() => sh("vigocli envoys list -o wide"), slowly).toContain(versionIn(releases.first));
  });
});
