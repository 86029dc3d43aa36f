/**
 * Machines on which the guides of the manual are followed: systemd, the real packages, ssh between them, and a network
 * that leads nowhere. Agents check in every 20 seconds instead of every five minutes. Commands are typed as they are
 * printed, as root and at a terminal. The reader differs from a person in these ways only:
 *
 *   - it answers every question with yes;
 *   - it fills in a placeholder, such as TOKEN, from what an earlier command has printed;
 *   - it repeats a command that only looks, until that shows what the page says.
 */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, existsSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { stripVTControlCharacters } from "node:util";
import { required } from "../../src/core/kernel/assert.ts";
import { shellOf, type RootShell } from "./built-release.ts";
import { missingLine, stepsOf, type GuideStep } from "./guide-page.ts";
import { MachineDisk } from "./machine-disk.ts";
import { Network, type Families } from "./namespaces.ts";
import { waitTimeoutMs } from "./timeouts.ts";
import { canRunSystemd, type SystemdMachine } from "./systemd-machine.ts";
import { tempFolder } from "./temp-folder.ts";

/** A command that changes nothing, as the last line of a step. */
const looking = /(?:^|\n)((?:cat|vigo(?:cli)?(?: [a-z]+){0,2} (?:status|list|show|doctor))\b.*)$/u;
const refusal = /^[A-Z]+(?:_[A-Z]+)+: /u;
/** Where `.ci/unpack-sshd` has found or put it. */
const sshd = existsSync("/usr/sbin/sshd") ? "/usr" : "/srv/sshd";
const startSshd = `umask 022; mkdir /run/sshd
  LD_LIBRARY_PATH=$(echo ${sshd}/lib/*-linux-gnu) ${sshd}/sbin/sshd -f /root/.ssh/sshd_config`;

/** Whether this machine can make a site. Says loudly when not. */
export const canFollowGuides: boolean = canRunSystemd && hasSshd();

export interface Reading {
  /** The heading of the part to follow; else the whole page is. */
  readonly part?: string;
  /** Where commands are typed until the page names a machine. */
  readonly on?: string;
  /** For each placeholder, where it stands in what was printed: the first group of the last match. */
  readonly fill?: Readonly<Record<string, RegExp>>;
  /** Words of the page that are others on this site, such as the names of its machines. */
  readonly words?: Readonly<Record<string, string>>;
}

export class GuideSite {
  readonly #release: string;
  readonly #names: readonly string[];
  readonly #network: Network;
  readonly #sshKey: string;
  readonly #machines = new Map<string, SystemdMachine>();
  readonly #disks = new Map<string, MachineDisk>();
  #printed = "";

  /** Each name stands for NAME.example.com. `release`: a folder with the packages. */
  constructor(release: string, names: readonly string[], families: Families = "ipv4") {
    this.#release = release;
    this.#names = names;
    this.#network = new Network(names.length, families);
    const key = `${tempFolder()}/key`;
    execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", key]);
    this.#sshKey = readFileSync(key, "utf8");
  }

  /** Starts a machine on an empty disk, which ends the one that had this name. */
  async setUp(name: string): Promise<void> {
    await this.#machines.get(name)?.switchOff();
    const disk = new MachineDisk("2g");
    this.#disks.set(name, disk);
    if (sshd !== "/usr") cpSync(".build/sshd", disk.path(sshd), { recursive: true, verbatimSymlinks: true });
    const sh = await this.boot(name, disk);
    const hosts = this.#names.map(
      (one, at) => `${this.#network.machines[at]?.address ?? ""} ${one}.example.com ${one}`,
    );
    // A host that is a container forbids services.
    sh(`rm -rf /usr/sbin/policy-rc.d .ssh; chmod 700 /var/lib/vigo
      printf '%s\\n' '127.0.0.1 localhost' '${hosts.join("' '")}' > /etc/hosts
      tr -d - < /proc/sys/kernel/random/uuid > /etc/machine-id
      umask 077; mkdir .ssh; echo '${this.#sshKey}' > .ssh/id_ed25519
      ssh-keygen -y -f .ssh/id_ed25519 > .ssh/authorized_keys; echo 'StrictHostKeyChecking accept-new' > .ssh/config
      printf '%s\\n' 'HostKey /root/.ssh/id_ed25519' 'Subsystem sftp internal-sftp' 'StrictModes no' > .ssh/sshd_config
      id sshd || useradd --system sshd; usermod -p '*' root; ${startSshd}`);
  }

  /** As `setUp`, with the server's package. The database of dpkg is empty here, so it knows no libc. */
  async setUpServer(name: string): Promise<void> {
    await this.setUp(name);
    execFileSync("sh", ["-c", 'cp "$0"/vigosrv_*.deb "$1"', this.#release, this.diskOf(name).path("/srv")]);
    this.shellOf(name)(`dpkg --force-depends -i /srv/*.deb; rm /srv/*.deb
      sed -i 's/interval: 5m/interval: 20s/' /etc/vigo/server.yaml; systemctl reload vigosrv`);
  }

  /** Starts a machine again, on the disk that it had. */
  async switchOn(name: string): Promise<void> {
    const sh = await this.boot(name, this.diskOf(name));
    sh(startSshd);
  }

  /** Cuts the power of a machine. */
  switchOff(name: string): Promise<void> {
    return this.#machine(name).switchOff();
  }

  /** For what a guide takes as given. */
  shellOf(name: string): RootShell {
    return shellOf(this.#machine(name));
  }

  /** Rejects at the first step that fails, or does not print what the page shows. `page`: a path below docs. */
  async follow(page: string, { part, on, fill = {}, words = {} }: Reading = {}): Promise<void> {
    const text = readFileSync(resolve("docs", page), "utf8");
    const all = stepsOf(text.replaceAll(/\b[a-z]+\b/gu, (word) => (Object.hasOwn(words, word) && words[word]) || word));
    const steps = all.filter(({ headings }) => part === undefined || headings.includes(part));
    if (steps.length === 0) throw new Error(`${page} has no commands under ${part}`);
    for (const step of steps) {
      const commands = step.commands.replaceAll(/\b[A-Z][A-Z_]+\b/gu, (word) => this.#valueOf(word, fill[word]));
      await this.#take(page, required(step.machine ?? on, `${page} names no machine`), { ...step, commands });
    }
  }

  /** Starts a machine on this disk, without ssh. */
  async boot(name: string, disk: MachineDisk): Promise<RootShell> {
    const machine = await disk.boot(
      this.#network.machines[this.#names.indexOf(name)]?.namespace,
      `${name}.example.com`,
    );
    this.#machines.set(name, machine);
    return shellOf(machine);
  }

  #valueOf(word: string, place: RegExp | undefined): string {
    if (place === undefined) return word;
    return required([...this.#printed.matchAll(place)].at(-1)?.[1], `nothing was printed for ${word}`);
  }

  async #take(page: string, name: string, { commands, shows }: GuideStep): Promise<void> {
    const look = looking.exec(commands)?.[1] ?? "";
    const change = commands.slice(0, commands.length - look.length);
    const mayFail = shows.some((line) => refusal.test(line.trim()));
    const done = change === "" ? { code: 0, screen: "" } : await this.#atTerminal(name, change);
    const canRepeat = look !== "" && (done.code === 0 || mayFail);
    for (const untilMs = Date.now() + waitTimeoutMs; ; await sleep(2_000)) {
      const seen = canRepeat ? await this.#atTerminal(name, look) : { code: done.code, screen: "" };
      const missing = missingLine(shows, done.screen + seen.screen);
      if (missing === null && (seen.code === 0 || mayFail)) return;
      if (canRepeat && Date.now() < untilMs) continue;
      const fault = missing === null ? `ended with ${seen.code}` : `did not print: ${missing}`;
      throw new Error(`${page}, on ${name}:\n${commands}\n${fault}\nbut:\n${done.screen}${seen.screen}`);
    }
  }

  /** The terminal is made by `script`. A question of vigocli ends with its two choices, of which No is marked. */
  async #atTerminal(name: string, commands: string): Promise<{ code: number | null; screen: string }> {
    const environment =
      "HOME=/root PATH=/usr/local/bin:/usr/sbin:/usr/bin TERM=xterm LANG=C.UTF-8 NO_COLOR=1 PAGER=cat";
    const shell = `stty cols 200 rows 50; ${this.#machine(name).entrance.join(" ")} env -i ${environment}`;
    const child = spawn("script", ["-qfec", `${shell} bash -eo pipefail -c "cd; $TYPED"`, "/dev/null"], {
      env: { PATH: process.env["PATH"], TYPED: commands },
      timeout: 3 * waitTimeoutMs,
    });
    let raw = "";
    let answered = 0;
    child.stdout.setEncoding("utf8").on("data", (text: string) => {
      raw += text;
      for (const asked = stripVTControlCharacters(raw).split("● No").length - 1; answered < asked; answered++)
        child.stdin.write("y");
    });
    await once(child, "close");
    const screen = stripVTControlCharacters(raw).replaceAll("\r", "");
    this.#printed += screen;
    if (process.env["VIGO_SHOW_GUIDES"] === "1") process.stdout.write(`${name}# ${commands}\n${screen}`);
    return { code: child.exitCode, screen };
  }

  diskOf(name: string): MachineDisk {
    return required(this.#disks.get(name), `the machine ${name} is not set up`);
  }

  #machine(name: string): SystemdMachine {
    return required(this.#machines.get(name), `the machine ${name} is not set up`);
  }
}

function hasSshd(): boolean {
  if (sshd === "/usr" || existsSync(".build/sshd")) return true;
  process.stderr.write("\n*** SKIPPED: no sshd (.ci/unpack-sshd) here, the guides were NOT tested ***\n\n");
  return false;
}
