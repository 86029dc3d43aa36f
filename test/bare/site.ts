/** Machines made by debootstrap, with systemd and curl and nothing else, on a network that leads nowhere. */
import { chmodSync, cpSync, existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { cached, runTool, type Build } from "../../src/packaging/build.ts";
import { putLibatomic, putNode } from "../../src/packaging/carried-node.ts";
import { parts } from "../../src/packaging/release.ts";
import { processors } from "../../src/programs/admin-api/bootstrap/agent-files.ts";
import { checkoutOf } from "../released/releases.ts";
import {
  buildRelease,
  downloads,
  laterPrograms,
  ownProcessor,
  shellOf,
  trialKey,
  type RootShell,
} from "../support/built-release.ts";
import { digestOf } from "../support/file-server.ts";
import { Network } from "../support/namespaces.ts";
import { SystemdMachine } from "../support/systemd-machine.ts";
import { tempFolder } from "../support/temp-folder.ts";

export type Suite = "bookworm" | "trixie";

const { VIGO_RELEASE, VIGO_NEXT_RELEASE } = process.env;
export const releases: { readonly first: string; readonly next: string } = {
  first: resolve(VIGO_RELEASE ?? ".build/bare/first"),
  next: resolve(VIGO_NEXT_RELEASE ?? ".build/bare/next"),
};
let building: Promise<void> | undefined;

/** Builds those that the environment does not name, once. */
export function requireReleases(): Promise<void> {
  return (building ??= (async () => {
    const signed = { parts: ["vigocli", "deb"], sign: trialKey() } as const;
    if (VIGO_RELEASE === undefined) await buildRelease(releases.first, { ...signed, parts, processors });
    if (VIGO_NEXT_RELEASE === undefined) await buildRelease(releases.next, { ...signed, run: laterPrograms() });
  })());
}

/** The folder of the packages of an earlier release, which its own programs build once. */
export function earlierRelease(commit: string): string {
  const out = join(downloads, commit);
  if (existsSync(out)) return out;
  const options = ["--quick", "--processors", ownProcessor, "--parts", "deb", "--cache", downloads, "--out", out];
  runTool([process.execPath, ".build/src/packaging/main.js", ...options], checkoutOf(commit));
  return out;
}

export class Site {
  /** At /mnt of all machines, with the releases in `first` and `next`. */
  readonly shared: string = tempFolder();
  readonly #disks = tempFolder();
  readonly #names: readonly string[];
  readonly #network: Network;
  readonly #running = new Map<string, SystemdMachine>();

  /** Each name stands for NAME.example.com. `folders` are shared in place of the releases. */
  constructor(names: readonly string[], folders: Readonly<Record<string, string>> = releases) {
    this.#names = names;
    this.#network = new Network(names.length);
    const hosts = this.#network.machines.map(({ address }, at) => `${address} ${names[at] ?? ""}.example.com\n`);
    writeFileSync(join(this.shared, "hosts"), `127.0.0.1 localhost\n${hosts.join("")}`);
    chmodSync(this.shared, 0o755);
    for (const [name, from] of Object.entries(folders)) this.share(name, from);
  }

  /** Puts a release at /mnt/NAME, without the archives that no machine needs. */
  share(name: string, release: string): void {
    const filter = (path: string): boolean => !/\.(?:tar|tgz)$/u.test(path) || path.includes("/vigocli-");
    cpSync(release, join(this.shared, name), { recursive: true, filter });
  }

  /** Puts the pinned Node at /mnt/node, with the library that bare machines lack. */
  shareNode(): void {
    const build = { cache: downloads } as Build;
    putNode(build, ownProcessor, join(this.shared, "node"), "/mnt");
    putLibatomic(build, ownProcessor, this.shared);
  }

  /** Cuts the power first if it runs. With another `disk` it is another machine under the same name. */
  async boot(name: string, suite: Suite, disk: string = name): Promise<RootShell> {
    await this.#running.get(name)?.switchOff();
    mkdirSync(join(this.#disks, disk), { recursive: true });
    const script = resolve("test/support/boot-debian.sh");
    const words = [script, rootOf(suite), join(this.#disks, disk), `${name}.example.com`, this.shared];
    const network = this.#network.machines[this.#names.indexOf(name)]?.namespace;
    const machine = await SystemdMachine.start(`exec sh '${words.join("' '")}'`, network);
    this.#running.set(name, machine);
    return shellOf(machine);
  }
}

/** A folder that apt can use as a source, with these packages and all that a bare machine lacks for them. */
export function debianPackages(suite: Suite, names: readonly string[]): string {
  return cached(join(downloads, `${suite}-${digestOf(names.join()).slice(0, 8)}`), (folder) => {
    const work = tempFolder();
    const settings = {
      Dir: rootOf(suite),
      "Dir::State::Lists": work,
      "Dir::Cache": work,
      "Dir::Cache::Archives": folder,
      "APT::Sandbox::User": "root",
      "Acquire::Languages": "none",
    };
    const lines = Object.entries(settings).map(([name, value]) => `${name} "${value}";\n`);
    writeFileSync(join(work, "apt.conf"), lines.join(""));
    const apt = ["env", `APT_CONFIG=${join(work, "apt.conf")}`, "apt-get"];
    runTool([...apt, "update", "--no-list-cleanup"]);
    runTool([...apt, "install", "--yes", "--download-only", "--no-install-recommends", ...names]);
    writeFileSync(join(folder, "Packages"), runTool(["dpkg-scanpackages", "."], folder));
    chmodSync(folder, 0o755);
  });
}

function rootOf(suite: Suite): string {
  const options = ["--variant=minbase", "--include=systemd,systemd-sysv,dbus,curl,iproute2"];
  return cached(join(downloads, suite), (folder) => {
    chmodSync(folder, 0o755);
    runTool(["unshare", "--mount", "debootstrap", ...options, suite, folder]);
  });
}
