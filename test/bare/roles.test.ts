/** Crates of docs/examples on bare Debian 12 and 13. Each machine is its own server, with the built programs. */
import { cpSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { RootShell } from "../support/built-release.ts";
import { debianPackages, Site, type Suite } from "./site.ts";

const slowly = { interval: 2_000 };
const crates = ["security", "postgresql", "node_exporter", "os_hardening"];
const programs = [".build/run", "package.json"];
const packages = [
  ["openssh-server", "sudo", "fail2ban", "python3-systemd", "nftables", "unattended-upgrades"],
  ["postgresql", "locales", "ca-certificates", "prometheus-node-exporter", "libpam-passwdqc"],
].flat();

/** Packs Debian's build of the exporter as its makers pack theirs, serves it on loopback, and returns its checksum. */
function serveExporter(sh: RootShell): string {
  const answer = '(_, response) => response.end(fs.readFileSync("/root/exporter.tgz"))';
  return sh(`dpkg -x /mnt/debs/prometheus-node-exporter_*.deb unpacked; mkdir release
    cp unpacked/usr/bin/prometheus-node-exporter release/node_exporter; tar -czf exporter.tgz release
    systemd-run --quiet /mnt/node -e 'http.createServer(${answer}).listen(8000, "127.0.0.1")'
    sha256sum exporter.tgz | cut -c 1-64`);
}

async function enrolledMachine(suite: Suite): Promise<{ sh: RootShell; publish: (password: string) => void }> {
  const site = new Site(["db1"], { debs: debianPackages(suite, packages) });
  for (const path of programs) cpSync(path, join(site.shared, path), { recursive: true, dereference: true });
  for (const path of crates.map((name) => `configcrates/${name}.vgo`))
    cpSync(join("docs/examples", path), join(site.shared, "stacks", path));
  site.shareNode();
  const sh = await site.boot("db1", suite);
  sh(`echo 'deb [trusted=yes] file:/mnt/debs ./' > /etc/apt/sources.list
    echo force-unsafe-io > /etc/dpkg/dpkg.cfg.d/quick
    for pair in vigosrv:server vigocli:cli vigo:agent; do
      main=/mnt/.build/run/src/programs/\${pair#*:}/main.js
      printf '#!/bin/sh\\nexec /mnt/node %s "$@"' $main > /usr/local/bin/\${pair%:*}
    done
    chmod +x /usr/local/bin/*; mkdir /etc/vigo
    echo 'server: {data_dir: /srv/vigo}' > /etc/vigo/server.yaml
    systemd-run --quiet vigosrv --config /etc/vigo/server.yaml`);
  const checksum = serveExporter(sh);
  await expect.poll(() => sh("vigocli envoys token create db1.example.com --quiet > token"), slowly).toBe("");
  sh("vigo enroll --token-file token");
  const variables = {
    exporter_from: "http://127.0.0.1:8000",
    exporter_checksums: { amd64: checksum, arm64: checksum },
    security_ssh_port: 2222,
    security_ssh_users: ["anna"],
    security_sudoers: [{ name: "anna", passwordless: true }, { name: "bob" }],
    security_never_update: ["postgresql"],
    pg_data: "/srv/postgresql",
    pg_settings: { max_connections: 42 },
    pg_users: [{ name: "shop", password: "{{ password }}", createdb: true }],
    pg_databases: [{ name: "shop" }],
    pg_grants: [{ database: "shop", right: "create", kind: "schema", name: "public", to: "shop" }],
    hard_own_kernel: false,
    hard_own_mounts: true,
    hard_root_ages: true,
    hard_one_root: true,
    hard_only_set_id: ["/usr/bin/sudo", "/usr/sbin/unix_chkpwd"],
  };
  const publish = (password: string): void => {
    const line = { match: "*", crates, variables, secrets: { password } };
    writeFileSync(join(site.shared, "stacks/envoys.vgo"), JSON.stringify([line]));
    sh("cp -r /mnt/stacks /srv/vigo/; vigocli config publish --yes");
  };
  return { sh, publish };
}

test.each([
  ["bookworm", 15],
  ["trixie", 17],
] as const)("on %s the services of four crates work, and a second run changes nothing", async (suite, postgres) => {
  const { sh, publish } = await enrolledMachine(suite);
  sh(`echo 'tmpfs /home tmpfs mode=755 0 0' >> /etc/fstab; mount /home
    printf '[defaults]\\ncrypt_style = md5\\n[files]\\n' > /etc/libuser.conf
    echo root:sesame | chpasswd; touch /root/.netrc; useradd --non-unique --uid 0 toor
    useradd -m anna; useradd -m bob; echo bob:sesame | chpasswd; touch /home/bob/.rhosts
    useradd --system --shell /bin/sh --password x legacy; install -m 777 /dev/null /usr/local/bin/open`);
  publish("it's the first");
  expect(sh("vigo run --dry-run")).toContain(" 0 failed");
  sh("vigo run --once");
  expect(sh("vigo run --once")).toContain(" changed=0 failed=0 skipped=0 ");

  const sql = (password: string, text: string): string =>
    sh(`PGPASSWORD="${password}" psql -h 127.0.0.1 -U shop -qAtc "${text}"`);
  expect(sql("it's the first", "create table orders (id int); show max_connections")).toBe("42");
  expect(sh("pg_lsclusters")).toContain(`online postgres /srv/postgresql/${postgres}/main`);

  sh("echo 'orders 7' > /var/lib/node_exporter/shop.prom");
  expect(sh("curl -fsS http://127.0.0.1:9100/metrics | grep ^orders")).toBe("orders 7");

  sh(`ssh-keygen -q -t ed25519 -N '' -f key
    for home in /root /home/anna; do install -D -m 644 key.pub $home/.ssh/authorized_keys; done`);
  const ssh = "ssh -i key -p 2222 -o BatchMode=yes -o StrictHostKeyChecking=no -o LogLevel=error";
  expect(sh(`${ssh} anna@127.0.0.1 sudo whoami`)).toBe("root");
  expect(sh(`${ssh} root@127.0.0.1 true || true`)).toContain("Permission denied (publickey)");
  expect(sh("fail2ban-client status")).toMatch(/Jail list:\s+sshd/u);
  expect(sh("apt-config dump")).toContain('Package-Blacklist:: "postgresql"');

  const sudo = (password: string): string => sh(`echo ${password} | runuser -u bob -- sudo -Skp '' whoami || true`);
  expect(sudo("sesame")).toBe("root");
  expect(sudo("wrong")).toEqual(expect.stringContaining("Sorry"));
  expect(sh("faillock --user bob")).toContain("sudo");
  expect(sh("stat -c %a /usr/local/bin/open /home/bob; find /home /root -name .rhosts -o -name .netrc")).toBe(
    "755\n700",
  );
  expect(sh("getent passwd legacy; getent shadow legacy bob")).toMatch(/nologin\nlegacy:!.*\nbob:.*:7:365:/u);
  expect(sh("grep -E '^(root|toor):' /etc/shadow | cut -d: -f1,4,5")).toBe("root:7:365");
  expect(sh("find /usr -type f -perm /6000 | sort")).toBe("/usr/bin/sudo\n/usr/sbin/unix_chkpwd");
  expect(sh("cat /etc/libuser.conf")).toBe("[defaults]\ncrypt_style = sha512\n[files]");
  for (const table of ["--kernel", "--fstab"])
    expect(sh(`for at in /proc /dev/shm /home; do findmnt ${table} -no OPTIONS $at; done`)).toMatch(
      /hidepid=.*\n.*noexec.*\n.*nosuid,nodev/u,
    );
  expect(sh("find /etc/systemd/system -lname /dev/null")).toBe("/etc/systemd/system/ctrl-alt-del.target");

  publish("the second");
  expect(sh("vigo run --once")).toContain(" changed=1 ");
  expect(sql("the second", "select count(*) from orders")).toBe("0");
});
