/**
 * The machine's own dnf and rpm with packages that a test makes. They run in namespaces without a network, where /etc,
 * /var and /root lead to a folder of the test. No package of the machine is seen or touched. Needs root.
 */
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { sampleFacts } from "../../src/core/policy/facts.ts";
import { envoyValues } from "../../src/core/policy/fill.ts";
import type { Resource } from "../../src/core/policy/resource.ts";
import type { ApplyOptions } from "../../src/programs/agent/apply.ts";
import {
  createProgramRunner,
  plainEnvironment,
  type RunProgram,
} from "../../src/programs/agent/resources/commands/program.ts";
import { applyIn } from "./apply-catalog.ts";
import { tempFolder } from "./temp-folder.ts";

export const hasDnf: boolean =
  process.geteuid?.() === 0 && ["dnf", "rpmbuild", "createrepo_c"].every((name) => existsSync(`/usr/bin/${name}`));
if (!hasDnf) process.stderr.write("\n*** SKIPPED: no dnf here, or not root; dnf was NOT tested ***\n\n");

const entering =
  'cd "$0" && for one in etc var root; do mount --no-canonicalize --bind $one /$one || exit 99; done; exec "$@"';

export class DnfMachine {
  readonly #folder = tempFolder();
  /** Called before each program of a run. */
  onRun: (words: readonly string[]) => void = () => undefined;

  /** Packages as `name version`, perhaps an architecture, with further lines of their spec files. */
  constructor(packages: Readonly<Record<string, string>>) {
    this.write("etc/passwd", "root:x:0:0::/root:/bin/sh\n");
    this.write("etc/group", "root:x:0:\n");
    this.write("etc/dnf/dnf.conf", "[main]\nbest=True\nclean_requirements_on_remove=True\nskip_if_unavailable=False\n");
    this.write("etc/dnf/plugins/versionlock.conf", "[main]\nenabled=1\nlocklist=/etc/dnf/plugins/versionlock.list\n");
    this.write("etc/yum.repos.d/own.repo", "[own]\nname=own\nbaseurl=file:///root/rpmbuild/RPMS\ngpgcheck=0\n");
    this.write("root/.rpmmacros", "%_dbpath /var/lib/rpm\n%_buildhost test\n%__os_install_post %{nil}\n");
    this.write("etc/dnf/plugins/versionlock.list", "");
    this.sh("mkdir -p /var/tmp /var/log && rpm --initdb");
    this.offer(packages);
  }

  path(name: string): string {
    return join(this.#folder, name);
  }

  write(name: string, text: string): void {
    for (const folder of [dirname(name), "var"]) mkdirSync(this.path(folder), { recursive: true });
    writeFileSync(this.path(name), text);
  }

  /** The repository has these packages too; the lists of the machine do not know them yet. */
  offer(packages: Readonly<Record<string, string>>): void {
    const builds = Object.entries(packages).map(([id, more], at) => {
      const [name = "", version = "", architecture = "noarch"] = id.split(" ");
      const head = `Name: ${name}\nVersion: ${version}\nRelease: 1.el9_4\nSummary: test\nLicense: MIT\nAutoReqProv: no`;
      this.write(
        `root/${at}.spec`,
        `${head}\n${more}\n%description\ntest\n${more.includes("%files") ? "" : "%files\n"}`,
      );
      return `rpmbuild -bb --target ${architecture} /root/${at}.spec`;
    });
    this.sh([...builds, "createrepo_c --no-database /root/rpmbuild/RPMS"].join(" && "));
  }

  /** As an operator would, by hand. */
  sh(script: string): string {
    const env = { ...plainEnvironment, HOME: "/root" };
    return execFileSync("unshare", this.#inside(["sh", "-c", script]), { env, stdio: "pipe", encoding: "utf8" });
  }

  /** Installs packages by the beginnings of their files' names, without dnf. */
  put(...names: string[]): void {
    this.sh(`rpm -i --force ${names.map((name) => `/root/rpmbuild/RPMS/*/${name}-*.rpm`).join(" ")}`);
  }

  /** All that is installed, as `lib 1, shop 1`. */
  installed(): string {
    return this.sh("rpm -qa --qf '%{NAME} %{VERSION}\\n' | sort").trim().replaceAll("\n", ", ");
  }

  /** The result of each resource, as `changed: detail`. */
  async apply(resources: readonly Resource[], over: Partial<ApplyOptions> = {}): Promise<string[]> {
    const told: string[] = [];
    const { error } = await applyIn(null, resources, {
      values: envoyValues("web-1.example", { ...sampleFacts, family: "redhat" }),
      run: this.run,
      onResult: (_id, result, detail) => void told.push(detail === "" ? result : `${result}: ${detail}`),
      ...over,
    });
    return error === null ? told : [...told, error];
  }

  readonly run: RunProgram = (words, options) => {
    this.onRun(words);
    return createProgramRunner(null)(["unshare", ...this.#inside(words)], options);
  };

  #inside(words: readonly string[]): string[] {
    return ["--mount", "--net", "sh", "-c", entering, this.#folder, ...words];
  }
}
