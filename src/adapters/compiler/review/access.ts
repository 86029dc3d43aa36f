/**
 * Before a publish, looks for SSH keys that sshd would not accept, and for files in folders such as /etc/sudoers.d that
 * their program would silently ignore because of their name, owner or mode.
 */
import { pathOf } from "../../../core/policy/subject.ts";
import { isAbsent } from "../../../core/policy/merge.ts";
import { keyOf, type Resource } from "../../../core/policy/resource.ts";
import { keyForm, readKey } from "../../os/authorized-key.ts";
import { optionsFault, typeFault } from "../../os/key-faults.ts";
import type { Remark, Reviewer } from "./reviewer.ts";

const keys: Reviewer = {
  concerns: (written) => written.kind === "user" && written.ensure === "present",
  review: (resource) => (resource.kind === "user" ? (resource.authorizedKeys ?? []).flatMap(keyRemarks) : []),
};

/** No remark quotes the line, because it may be a private key. */
function keyRemarks(line: string, at: number): readonly Remark[] {
  const field = ["authorized_keys", at];
  const key = readKey(line.trim());
  // The schema refuses a malformed key, so this one came from a variable.
  if (key === null) {
    const message = `With its variables filled in, this is no key. ${keyForm}`;
    return line.includes("{{") ? [] : [{ field, message, isMistake: true }];
  }
  return [optionsFault(key), typeFault(key)].flatMap((fault): readonly Remark[] => {
    if (fault === null) return [];
    const message = `This key ${fault.isCertain ? "would" : "may"} let nobody in. ${fault.message}`;
    return [fault.isCertain ? { field, message, refuses: true } : { field, message }];
  });
}

/** Reviews the keys in authorized_keys files that the policy writes. */
const keyFiles: Reviewer = {
  concerns: (written) => !isAbsent(written) && /\/authorized_keys2?$/u.test(pathOf(written) ?? ""),
  review: (resource) => {
    const [field, text] =
      resource.kind === "file" ? ["content", resource.content] : ["line", "line" in resource ? resource.line : ""];
    const lines = text.split("\n").filter((line) => readKey(line.trim()) !== null);
    return lines
      .flatMap(keyRemarks)
      .map(({ message, refuses = false }) => ({ field: [field], message, isMistake: refuses }));
  },
};

/** A folder of configuration files, and which of them the program `reader` takes. */
interface ReadFolder {
  readonly folder: RegExp;
  readonly reader: string;
  /** The file names that the program reads; `rule` says the same in words. */
  readonly reads: RegExp;
  readonly rule: string;
  /** The program ignores a file with any of these mode bits, and also one that root does not own. */
  readonly unsafeBits?: number;
}

function endingIn(folder: RegExp, reader: string, ...endings: readonly string[]): ReadFolder {
  const reads = new RegExp(`\\.(?:${endings.join("|")})$`, "u");
  return { folder, reader, reads, rule: `that end in ${endings.map((ending) => `.${ending}`).join(" or ")}` };
}

const plainNames = { reads: /^[\w-]+$/u, rule: "of letters, digits, _ and -" };
const readFolders: readonly ReadFolder[] = [
  {
    folder: /^\/etc\/sudoers\.d$/u,
    reader: "Sudo",
    reads: /^[^.]*[^.~]$/u,
    rule: "without a dot, and without a ~ at the end",
    unsafeBits: 0o002,
  },
  { folder: /^\/etc\/cron\.d$/u, reader: "Debian's cron", ...plainNames, unsafeBits: 0o022 },
  { folder: /^\/etc\/cron\.(?:hourly|daily|weekly|monthly)$/u, reader: "Debian's cron", ...plainNames },
  endingIn(/^\/etc\/ssh\/sshd?_config\.d$/u, "OpenSSH", "conf"),
  endingIn(/^\/etc\/security\/(?:limits|access)\.d$/u, "PAM", "conf"),
  endingIn(/^\/etc\/polkit-1\/rules\.d$/u, "Polkit", "rules"),
  endingIn(/^\/etc\/profile\.d$/u, "A login shell", "sh", "csh"),
  endingIn(
    /^\/etc\/(?:(?:sysctl|modules-load|tmpfiles|sysusers)\.d|systemd\/(?:system\/)?[^/]+\.d)$/u,
    "Systemd",
    "conf",
  ),
  endingIn(/^\/etc\/modprobe\.d$/u, "Modprobe", "conf"),
  endingIn(/^\/etc\/udev\/rules\.d$/u, "Udev", "rules"),
  endingIn(/^\/etc\/apt\/sources\.list\.d$/u, "Apt", "list", "sources"),
  endingIn(/^\/etc\/apt\/trusted\.gpg\.d$/u, "Apt", "gpg", "asc"),
  {
    folder: /^\/etc\/apt\/apt\.conf\.d$/u,
    reader: "Apt",
    reads: /^[^.]+$|\.conf$/u,
    rule: "without a dot, or that end in .conf",
  },
  {
    folder: /^\/etc\/apt\/preferences\.d$/u,
    reader: "Apt",
    reads: /^[^.]+$|\.pref$/u,
    rule: "without a dot, or that end in .pref",
  },
];

/**
 * Finds files that the program which reads their folder would ignore. A name is only warned of, because another file
 * may include such a file by name, and a note may lie there on purpose.
 */
const unreadFiles: Reviewer = {
  concerns: (written) =>
    ["file", "line", "symlink"].includes(written.kind) &&
    !isAbsent(written) &&
    /\.d\/|\/cron\.|\{\{/u.test(pathOf(written) ?? ""),
  review: (resource) => {
    const path = pathOf(resource) ?? "";
    const slash = path.lastIndexOf("/");
    // Variables of the machine get sample values. Those of hostname and kernel have a dot, as most of them do.
    const name = path
      .slice(slash + 1)
      .replace(/\{\{\s*envoy\.(\w+)\s*\}\}/gu, (_, what) =>
        what === "hostname" || what === "kernel" || what === "address" ? "a.b" : "a",
      );
    const read = readFolders.find(({ folder }) => folder.test(path.slice(0, slash)));
    if (read === undefined || /^README|^\.placeholder$|\{\{/u.test(name)) return [];
    if (read.reads.test(name)) return rightsRemarks(resource, read);
    const message = `${read.reader} ignores this file: it reads only names ${read.rule}. Rename it.`;
    return [{ field: [keyOf(resource, "path")], message, value: path }];
  },
};

function rightsRemarks(resource: Resource, { reader, unsafeBits }: ReadFolder): readonly Remark[] {
  if (resource.kind !== "file" || unsafeBits === undefined) return [];
  const { owner, mode } = resource;
  if (owner !== null && owner !== "root" && owner !== "0") {
    return [
      {
        field: ["owner"],
        message: `${reader} ignores a file that is not root's; write \`owner: root\`.`,
        value: owner,
        isMistake: true,
      },
    ];
  }
  if ((Number.parseInt(mode ?? "0", 8) & unsafeBits) === 0) return [];
  return [
    {
      field: ["mode"],
      message: `${reader} ignores a file that others can write; let only root write it.`,
      value: mode,
      isMistake: true,
    },
  ];
}

export const accessReviewers: readonly Reviewer[] = [keys, keyFiles, unreadFiles];
