/**
 * Makes the frozen store of a release with its own programs: the site of site.ts in the middle of its work, with as
 * many stored formats as the release has. A feature that stores something new gets a step here. All keys and secrets
 * in a store are made for it.
 */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { appendFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { pinOf } from "../../src/adapters/crypto/pin.ts";
import { sha256Hex } from "../../src/core/kernel/digest.ts";
import { fileOf, programsOf } from "./releases.ts";
import { apiPorts, openedAfterMs, Site, type ServerName } from "./site.ts";

const downloadPort = 25_180;

export async function freeze(commit: string): Promise<void> {
  const beganMs = performance.now();
  await using site = new Site(programsOf(commit));
  const [major = 0, minor = 0] = (await site.run("vigosrv", "--version")).split(".").map(Number);
  const maker = new Maker(site, (wanted) => major > 0 || minor >= wanted);
  await maker.prepare();
  await Promise.all([maker.fillSpanner(), maker.fillStandalone()]);
  await maker.suspendToken();
  // As in a crash, so that the database of east has a log to recover.
  await site.stop(["east"], "SIGKILL");
  await site.stop();
  assert(performance.now() - beganMs < openedAfterMs, "the machine is too busy to make a store");
  for (const name of ["authority.key", "downloads"]) rmSync(site.path(name), { recursive: true, force: true });
  mkdirSync(fileOf(commit, ""), { recursive: true });
  // The reserve is 64 MiB of noise, and a lock names a process of this machine.
  const leftOut = [".reserve", "lock.*", "*.sock", "boot-id"].map((name) => `--exclude=${name}`);
  const archive = [
    "--format=posix",
    "--sort=name",
    ...leftOut,
    "-I",
    "gzip -9n",
    "-cf",
    fileOf(commit, "store.tar.gz"),
  ];
  execFileSync("tar", [...archive, "-C", site.path(), "."]);
}

class Maker {
  readonly #site: Site;
  /** Whether the release is 0.MINOR.0 or later. */
  readonly #since: (minor: number) => boolean;

  constructor(site: Site, since: (minor: number) => boolean) {
    this.#site = site;
    this.#since = since;
  }

  async prepare(): Promise<void> {
    const site = this.#site;
    this.#write("passphrase", "a passphrase of some length");
    this.#write("authority.pub", await site.run("vigolicense", "keygen --out authority.key"));
    this.#configure("solo", "");
    for (const name of ["east", "west", "south"] as const) {
      const spanner = `mode: spanner, spanner_id: stored, name: ${name}, patterns: ["*.${name}.example.com"]`;
      const times = "snapshot: {tier1_interval: 1s, tier2_interval: 5s}, freshness: {stale_after: 2m}";
      const peers = { east: "standby: west", west: "standby_of: [east]", south: "" }[name];
      this.#configure(name, `spanner: {${spanner}, ${times}, transport: {multicast: off}}\npeers: {${peers}}\n`);
      this.#write(`${name}/data/license/authority.pub`, site.read("authority.pub"));
      this.#write(`${name}.fp`, await site.vigocli(name, "license fingerprint"));
      const terms = `--customer Stored --tier commercial --nodes 100 --expires 3000d --fingerprint ${name}.fp --id ${name}`;
      await site.run("vigolicense", `issue --authority authority.key ${terms} --out ${name}.lic`);
      await site.vigocli(name, `license install ${name}.lic`);
    }
    this.#write("downloads/app/readme", "unpacked\n");
    execFileSync("tar", ["-cf", "app.tar", "app"], { cwd: site.path("downloads") });
    const answer = '(_, response) => response.end(fs.readFileSync("downloads/app.tar"))';
    site.spawn("downloads", "-e", `http.createServer(${answer}).listen(${downloadPort}, "127.0.0.1")`);
    await site.start(["east", "west", "south", "solo"]);
  }

  async fillSpanner(): Promise<void> {
    const site = this.#site;
    const east = (line: string): Promise<string> => site.vigocli("east", line);
    await east("spanner init --recovery-out recovery.key --yes");
    await east("peer invite --out spent.invite --yes");
    await site.vigocli("west", "peer join --code-file spent.invite --yes");
    await site.settled();
    await this.#publish("east", "first");
    await site.until("west has the policy", async () => (await site.status("west"))?.policy?.version === 1);
    // Before 0.7.0, each bolt counts the uses of a token by itself.
    for (const [name, count] of Object.entries({ open: 5, spent: this.#since(7) ? 4 : 3, revoked: 5 }))
      await east(`envoys token create *.example.com --count ${count} --ttl 24h --out ${name}.token`);
    for (const machine of ["db1.east", "moved.east", "gone.east", "db2.west"]) await this.#enroll(machine, "spent");
    await this.#publish("east", "withdrawn", '{command: fails, run: "echo broken; false"}');
    await site.vigo("db1.east").catch(() => undefined);
    await east("config rollback 1 --yes");
    await this.#publish("east", "base", "", "--force");
    await this.#runUntil("base", "db1.east", "db2.west");
    await east("envoys remove gone.east.example.com --yes");
    await east(`envoys token revoke ${site.read("revoked.token").trim()} --yes`);
    await east("spanner pin pinned.east.example.com --to west --yes");
    await east("spanner bolt reassign moved.east.example.com --from east --to west --yes");
    await this.#runUntil("base", "moved.east");
    if (this.#since(7)) {
      // It stays on its way.
      await this.#enroll("away.east", "open");
      await this.#runUntil("base", "away.east");
      await east("spanner bolt reassign away.east.example.com --from east --to west --yes");
    }
    // Only an invite for one key outlasts a restart of its bolt.
    const south = (await site.get<{ key: string }>("south", "/spanner/identity"))?.key;
    await east(
      `spanner bolt invite --for ${south} --name south --patterns *.south.example.com --ttl 24h --out open.invite`,
    );
    await east("auth token create anna --role viewer --out anna.token");
    await east("auth token create bob --role viewer --out bob.token");
    await east("auth token revoke bob --yes");
    const pin = pinOf(site.read("east/data/tls/cert"));
    await site.run("vigocli", `login https://127.0.0.1:${apiPorts.east} --pin ${pin} --token-file anna.token --yes`);
    if (this.#since(3)) await this.#addEphemeral();
    if (this.#since(2)) await this.#pauseAndStage("east");
    await site.settled();
    await east("backup create east.backup --passphrase-file passphrase");
    await site.settled();
  }

  async fillStandalone(): Promise<void> {
    const site = this.#site;
    for (const word of ["first", "unsigned"]) await this.#publish("solo", word);
    await site.vigocli("solo", "envoys token create *.example.com --count 2 --ttl 24h --out solo.token");
    for (const machine of ["db1.solo", "db2.solo"]) await this.#enroll(machine, "solo");
    execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-C", "anna", "-f", site.path("anna.key")]);
    const signed = "--key anna.key --stacks solo/data/stacks";
    await site.vigocli("solo", `authors init --name anna --key-here --yes ${signed}`);
    await this.#publish("solo", "base", "", signed);
    await this.#runUntil("base", "db1.solo", "db2.solo");
    if (this.#since(2)) await this.#pauseAndStage("solo", signed);
  }

  /** A restore suspends a token of which the replaced data know nothing. */
  async suspendToken(): Promise<void> {
    if (!this.#since(7)) return;
    const site = this.#site;
    await site.vigocli("south", "auth token create carol --role viewer --out carol.token");
    await site.vigocli("south", "backup create south.backup --passphrase-file passphrase");
    await site.stop(["south"]);
    rmSync(site.path("south/data/secrets/tokens.json"));
    // It also leaves bolt/kept-since, because it can read the database that it replaces.
    await site.vigocli("south", "backup restore south.backup --passphrase-file passphrase --replace --yes");
  }

  /** One is served, one has left, and one is banned. */
  async #addEphemeral(): Promise<void> {
    const site = this.#site;
    await site.vigocli("east", "envoys token create {id}.spot.east.example.com --count 5 --ttl 24h --out spot.token");
    for (const machine of ["spot", "left", "banned"]) await this.#enroll(machine, "spot", "");
    await site.vigo("left", "leave");
    const { hostname } = JSON.parse(await site.vigo("banned", "status -o json")) as { hostname: string };
    await site.vigocli("east", `envoys remove ${hostname} --yes`);
  }

  /** Leaves a freeze, a hold, and a rollout that was halted and resumed, and whose canary db1 is baking. */
  async #pauseAndStage(at: ServerName, options = ""): Promise<void> {
    const site = this.#site;
    await site.vigocli(at, "config freeze --pattern shop*.example.com --reason sale --yes");
    const held = at === "east" ? "moved.east" : "db2.solo";
    // No agent runs that could confirm the hold at once.
    await assert.rejects(
      site.vigocli(at, `envoys hold ${held}.example.com --for 20h --reason disks --yes`),
      /is stored/u,
    );
    await site.vigo(held);
    this.#write(`${at}/data/stacks/rollout.vgo`, 'waves: [{match: "db1.*"}, rest]\nbake: 2h\n');
    await this.#publish(at, "staged", "", options);
    await this.#runUntil("staged", `db1.${at}`);
    await site.vigocli(at, "rollout halt --reason doubts --yes");
    await site.vigocli(at, "rollout resume --yes");
  }

  /** The file /says of a machine tells the version that it has applied, and comes from a file of that version. */
  async #publish(at: ServerName, word: string, more = "", options = ""): Promise<void> {
    const stacks = `${at}/data/stacks`;
    const sha256 = sha256Hex(readFileSync(this.#site.path("downloads/app.tar")));
    const notify = "notify: [command note]";
    const resources = [
      "{directory: /etc}",
      `{file: /says, source: files/says, ${notify}}`,
      `{file: /etc/motd, template: true, content: "{{ envoy.hostname }} {{ port | plus: 1 }}\\n", ${notify}}`,
      `{file: /etc/password, content: "{{ password }}", ${notify}}`,
      `{line: "port = {{ port }}", in: /etc/settings, replaces: port, ${notify}}`,
      `{symlink: /link, target: says, ${notify}}`,
      this.#since(2)
        ? `{archive: /opt, url: "http://127.0.0.1:${downloadPort}/app.tar", sha256: "${sha256}", ${notify}}`
        : "",
      this.#since(2) ? '{health: well, run: "true", when: "envoy.os == \'linux\'"}' : "",
      '{command: note, run: "echo changed >> notified", refresh_only: true}',
      more,
    ];
    const list = resources.filter((one) => one !== "").map((one) => `  - ${one}\n`);
    this.#write(`${stacks}/files/says`, word, 0o644);
    this.#write(`${stacks}/envoys.vgo`, `- {match: "*", crates: [base${this.#since(3) ? ", later" : ""}]}\n`);
    this.#write(`${stacks}/configcrates/base.vgo`, 'variables: {port: "80"}\nsecrets: {password: correct horse}\n');
    appendFileSync(this.#site.path(`${stacks}/configcrates/base.vgo`), `resources:\n${list.join("")}`);
    if (this.#since(3)) {
      const file = "{file: /system, template: true, content: \"{% if envoy.os == 'linux' %}Linux{% endif %}\"}";
      this.#write(`${stacks}/configcrates/later.vgo`, `edition: 2\nresources: [${file}]\n`);
    }
    await this.#site.vigocli(at, `config publish --yes --message ${word} ${options}`.trim());
  }

  async #enroll(machine: string, token: string, name = ` --hostname ${machine}.example.com`): Promise<void> {
    mkdirSync(this.#site.path(`machines/${machine}`), { recursive: true });
    await this.#site.vigo(machine, `enroll --token-file ${token}.token${name}`);
    await this.#site.vigo(machine);
  }

  async #runUntil(word: string, ...machines: readonly string[]): Promise<void> {
    await Promise.all(machines.map((machine) => this.#site.runUntil(machine, word)));
  }

  #configure(name: ServerName, more: string): void {
    const listen = `grpc_listen: "127.0.0.1:${apiPorts[name] - 1}", api_listen: "127.0.0.1:${apiPorts[name]}"`;
    const server = `server: {${listen}, hostname: 127.0.0.1, data_dir: data}`;
    this.#write(`${name}/server.yaml`, `${server}\ncheckin: {interval: 1h}\n${more}`);
  }

  #write(name: string, text: string, mode = 0o600): void {
    mkdirSync(dirname(this.#site.path(name)), { recursive: true, mode: 0o700 });
    writeFileSync(this.#site.path(name), text, { mode });
  }
}
