/**
 * Adds advice to the complaints about a crate that is written like an Ansible role. It refuses nothing by itself. The
 * usual suggestion, the known word with the most similar spelling, would never lead from `with_items` to `each`.
 */
import { closestWord } from "../../core/kernel/text.ts";
import { envoyVariables } from "../../core/policy/fill.ts";
import { kinds } from "../../core/policy/resource.ts";
import type { PathComplaint } from "../yaml/complaints.ts";
import type { Complaint } from "../yaml/problem.ts";

/** Maps each of our words to the words that Ansible has for it. */
type Synonyms = Readonly<Record<string, readonly string[]>>;

const kindSynonyms: Synonyms = {
  package: ["apt", "dnf", "yum", "package"],
  file: ["copy", "template", "get_url", "file"],
  line: ["lineinfile", "ini_file"],
  service: ["systemd", "systemd_service", "service"],
  command: ["shell", "command"],
  archive: ["unarchive"],
  user: ["authorized_key", "user"],
  apt_repository: ["apt_repository", "deb822_repository", "apt_key"],
  locale: ["locale_gen"],
};

const keySynonyms: Synonyms = {
  each: ["loop", "with_items", "with_list", "with_dict"],
  ensure: ["state"],
  running: ["state"],
  check: ["validate"],
  source: ["src"],
  target: ["src"],
  in: ["path", "dest"],
  url: ["uris", "repo"],
  suite: ["suites"],
  insert_after: ["insertafter"],
  insert_before: ["insertbefore"],
  run: ["cmd", "job"],
  cwd: ["chdir"],
  env: ["environment"],
  except: ["exclude"],
  sha256: ["checksum"],
  variables: ["vars", "defaults"],
  resources: ["tasks"],
  requires: ["dependencies"],
};

const variableSynonyms: Synonyms = {
  "envoy.hostname": ["inventory_hostname", "ansible_fqdn", "ansible_hostname"],
  "envoy.system": ["ansible_distribution"],
  "envoy.family": ["ansible_os_family"],
  "envoy.release": ["ansible_distribution_version"],
  "envoy.major": ["ansible_distribution_major_version"],
  "envoy.codename": ["ansible_distribution_release"],
  "envoy.kernel": ["ansible_kernel"],
  "envoy.architecture": ["ansible_architecture"],
  "envoy.processors": ["ansible_processor_vcpus"],
  "envoy.memory_mb": ["ansible_memtotal_mb"],
  "envoy.addresses": ["ansible_all_ipv4_addresses"],
  "envoy.address": ["ansible_default_ipv4.address"],
  "envoy.nodename": ["ansible_nodename"],
  "envoy.virtualization": ["ansible_virtualization_type"],
};

const asRoot = "The agent runs as root; a `command` takes a `user`.";
const keysWithoutSynonym: ReadonlyMap<string, string> = new Map([
  ["name", "A resource is named after its kind, as in `package: nginx`; put a description into a comment."],
  ["force", "A file with `once: true` is written only if it is missing."],
  ["stat", 'A resource asks for a path with `when: exists("/etc/app")`.'],
  ["become", asRoot],
  ["become_user", asRoot],
  ["register", "No result is kept; a `command` asks with `only_if` or `unless`, and `notify` acts on a change."],
  ["handlers", "`notify` names a service, or a command with `refresh_only`, among the resources."],
]);

const kindNames: readonly string[] = kinds.map(({ name }) => name);

function ourWords(synonyms: Synonyms, theirs: string): string[] {
  return Object.entries(synonyms).flatMap(([ours, words]) => (words.includes(theirs) ? ours : []));
}

/** A complaint of the schema about a crate, with advice where a habit explains it. */
export function withAdvice(complaint: PathComplaint): PathComplaint {
  const { path, isKey } = complaint;
  const isOfEntry = path[0] === "resources" && path.length === 3;
  if (isKey) return isOfEntry || path.length === 1 ? withKeyAdvice(complaint) : complaint;
  return isOfEntry ? withValueAdvice(complaint) : complaint;
}

function withKeyAdvice(complaint: PathComplaint): PathComplaint {
  const { path, isKey, message } = complaint;
  const key = String(path.at(-1));
  const allowed = complaint.allowed?.split(", ") ?? [];
  const isOfLine = allowed.includes("line") && ["mode", "owner", "group"].includes(key);
  const advice = isOfLine ? "Give it to a `file` with the same path and no content." : keysWithoutSynonym.get(key);
  if (advice !== undefined) return { path, isKey, message: `${message} ${advice}` };
  // For an entry without a kind, the schema lists all fields of all kinds.
  const lacksKind = kindNames.every((name) => allowed.includes(name));
  const words = lacksKind ? ourWords(kindSynonyms, key.slice(key.lastIndexOf(".") + 1)) : ourWords(keySynonyms, key);
  const suggestion = words.find((word) => allowed.includes(word));
  return {
    ...complaint,
    ...(lacksKind ? { allowed: kindNames.join(", ") } : {}),
    ...(suggestion === undefined ? {} : { suggestion }),
  };
}

function withValueAdvice(complaint: PathComplaint): PathComplaint {
  const { path, isKey, value } = complaint;
  const key = String(path.at(-1));
  // The value is left out, since YAML has made 644 of 0644, and 420 of 0o644.
  if (key === "mode" && typeof value === "number")
    return { path, isKey, message: 'This must be a text, in quotes, such as "0644".' };
  if (key === "tries" && typeof value === "number" && value > 1)
    return {
      ...complaint,
      message: `${complaint.message} To wait longer, retry within \`run\` and raise \`timeout\`.`,
    };
  if (key === "when" && Array.isArray(value))
    return { ...complaint, message: "This must be a text with one condition; join several with `and`." };
  if ((key === "notify" || key === "depends_on") && typeof value === "string")
    return { ...complaint, message: "This must be a list of resources by kind and name, such as [service nginx]." };
  if (kindNames.includes(key) && typeof value === "object" && value !== null && !Array.isArray(value))
    return { ...complaint, message: "This must be a text; the other fields stand beside it, not below it." };
  return complaint;
}

/** The fact that Ansible calls so, or else the nearest of the known names. */
export function meantVariable(name: string, known: readonly string[]): string | undefined {
  return ourWords(variableSynonyms, name.replace("ansible_facts.", "ansible_"))[0] ?? closestWord(name, known);
}

/** For an unknown name that begins with `envoy.`, which no crate or line can give a value. */
export function unknownFact(name: string): Complaint {
  const suggestion = closestWord(name, envoyVariables);
  const hint = suggestion === undefined ? { allowed: envoyVariables.join(", ") } : { suggestion };
  return { message: "A machine has no fact of this name.", value: name, ...hint };
}
