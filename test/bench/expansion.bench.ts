/** Measures a publish's reading of a policy in which every line has its own file and its own list, at two sizes. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { repeated, type Report } from "../../sim/bench/figure.ts";
import { scratchFolder, writeText } from "../../sim/real/bench/setup.ts";
import { readStacksFolder } from "../../src/adapters/compiler/folder.ts";
import { problemText } from "../../src/adapters/yaml/problem.ts";

const crate = `
variables: {app: shop, dir: "/srv/{{ app }}", users: []}
resources:
  - {user: "{{ item.name }}", uid: "{{ item.uid | default: omit }}", each: "{{ users }}"}
  - file: "/home/{{ item.name }}/.profile"
    each: "{{ users }}"
    template: true
    content: "{% if item.uid %}cd {{ dir }}{% endif %} # ${"x".repeat(1_000)}"
    depends_on: ["user {{ item.name }}"]
  - {file: /etc/own.conf, source: "files/{{ host }}.conf"}
  - {service: shop, depends_on: [file /etc/own.conf, "user {{ item.name }}"]}
${repeated(200, (at) => `  - {file: "{{ dir }}/${at}.conf", content: "in {{ dir }}", mode: "0644"}\n`).join("")}`;

/** The smaller size comes first, because the peak of memory is that of the whole process. */
export function bench(report: Report, sizes: Readonly<Record<"lines" | "times", number>>): void {
  for (const lines of [sizes.lines, sizes.lines * sizes.times]) {
    const folder = scratchFolder();
    writeStacks(folder, lines);
    const before = process.cpuUsage();
    const read = readStacksFolder(folder);
    const { user, system } = process.cpuUsage(before);
    rmSync(folder, { recursive: true });
    if (!read.ok) throw new Error(read.problems.map(problemText).join("\n"));
    report(`expansion_${lines}_cpu_s`, (user + system) / 1_000_000, "s");
    report(`expansion_${lines}_peak_mb`, process.resourceUsage().maxRSS / 1_024, "MiB");
    report(`expansion_${lines}_policy_mb`, read.bytes.length / 1_048_576, "MiB");
  }
}

function writeStacks(folder: string, lines: number): void {
  const line = (at: number): string => {
    const users = repeated(1 + (at % 4), (one) => `{name: u${at}x${one}, uid: ${2_000 + one}}`);
    return `- {match: h${at}, crates: [shop], variables: {host: h${at}, users: [${users.join(", ")}]}}\n`;
  };
  writeText(join(folder, "configcrates", "shop.vgo"), crate);
  writeText(join(folder, "envoys.vgo"), repeated(lines, line).join(""));
  for (let at = 0; at < lines; at++) writeText(join(folder, "files", `h${at}.conf`), `id = ${at}\n`);
}
