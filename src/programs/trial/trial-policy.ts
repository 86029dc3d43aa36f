/** The policy of `npm start`: a few resources that need no root, in a folder that stands for a machine. */
import { appendFileSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Edition } from "../../core/policy/edition.ts";

const envoys = `# The first line that matches a hostname says what its machine gets.
- match: "web*.example.com"
  crates: [welcome, site]
- match: "*.example.com"
  crates: [welcome]
`;

const welcome = `variables:
  greeting: This is
resources:
  - directory: /etc
  - file: /etc/motd
    content: "{{ greeting }} {{ envoy.hostname }}.\\n"
    mode: "0644"
`;

const site = `resources:
  - directory: /srv
  - directory: /srv/www
  - file: /srv/www/index.html
    content: "<h1>{{ envoy.hostname }}</h1>\\n"
  - line: "127.0.0.1 {{ envoy.hostname }}"
    in: /etc/hosts
    depends_on: [directory /etc]
`;

/** The script lacks its closing quote, so its check fails on every machine that gets it. */
const badChange = `  - directory: /etc/profile.d
  - file: /etc/profile.d/greeting.sh
    content: |
      echo "Welcome
    check: sh -n %s
`;

/** A file that all of its machines get. */
export const managedFile = "etc/motd";

/** Writes `stacks/` of a server's data directory, ready to be published, and returns its path. Agents before 0.3.0 need edition 1. */
export function writeTrialStacks(dataDir: string, edition: Edition = 2): string {
  const head = edition === 1 ? "edition: 1\n" : "";
  const stacks = join(dataDir, "stacks");
  const crates = join(stacks, "configcrates");
  mkdirSync(crates, { recursive: true });
  writeFileSync(join(stacks, "envoys.vgo"), envoys);
  writeFileSync(join(crates, "welcome.vgo"), head + welcome);
  writeFileSync(join(crates, "site.vgo"), head + site);
  return stacks;
}

/** Writes a `stacks/` with a mistake into the folder, and returns its path. */
export function writeBadStacks(folder: string): string {
  const stacks = writeTrialStacks(folder);
  appendFileSync(join(stacks, "configcrates", "welcome.vgo"), badChange);
  return stacks;
}
