/**
 * The schemas of `stacks/`: a configcrate, and envoys.vgo. Each kind of resource has a form of its own, identified by
 * the key with its name. Editors show the descriptions; docs/schemas has the JSON Schemas.
 */
import { z } from "zod";
import { crateName } from "../../core/policy/validity.ts";
import { policyLimits } from "../../core/policy/policy.ts";
import { accountName, packageName, resourceLimits, serviceName } from "../../core/policy/resource.ts";
import { isSchedule } from "../../core/policy/schedule.ts";
import { packValue, type VariableValue } from "../../core/policy/variable-value.ts";
import { keyFingerprint, keyForm } from "../os/authorized-key.ts";
import { textMatching, pattern } from "./value-types.ts";
import { isSourcePath } from "../../core/policy/file-source.ts";
import { escapeBraces } from "../../core/policy/fill.ts";
import { hiddenText } from "../../core/policy/secrets.ts";

const bytesOf = (text: string): number => new TextEncoder().encode(text).length;
const bounded = (most: number): z.ZodString =>
  z.string().refine((text) => bytesOf(text) <= most, `This has more than ${most} bytes.`);
const text = bounded(resourceLimits.textBytes);
const word = text.min(1);
const path = text.regex(
  // eslint-disable-next-line no-control-regex -- no path and no line of a file may hold it
  /^(\/|(?!.*\/(\.\.?)?(\/|$))\/[^\u0000]+)$/su,
  "A path begins with a / and does not end with one, and holds no `..`, `.` or `//`.",
);
/** A name of this form; names with variables are checked after filling them in. */
const nameMatching = (form: RegExp, message: string): z.ZodString =>
  word.refine((value) => value.includes("{{") || form.test(value), message);
const mode = textMatching(/^[0-7]{3,4}$/u, 'A mode has three or four octal digits, in quotes, such as "0644".');
const ensure = z.enum(["present", "absent"]).default("present").describe("Whether it should be there.");
const anyValue: z.ZodType<VariableValue> = z.lazy(() =>
  z.union([
    z.string(),
    z.number().transform(String),
    z.boolean().transform(String),
    z.array(anyValue),
    z.record(z.string(), anyValue),
  ]),
);
const variableValue = anyValue
  .transform(packValue)
  .pipe(text)
  .describe("A text, a number or true or false, which is put in as text; for templates also a list or a map.");
const variableName = textMatching(
  /^(?!envoy\.)[a-z][a-z0-9_.]{0,62}$/u,
  "A variable is called by a-z, 0-9, _ and dots, begins with a letter, and not with envoy.",
);
const variables = z
  .record(variableName, variableValue)
  .refine(
    (value) => Object.keys(value).length <= policyLimits.variables,
    `At most ${policyLimits.variables} variables.`,
  );
const secret = z
  .string()
  .refine((value) => !value.startsWith(hiddenText), "This only stands for a secret, as in .live/; write its value.")
  .transform(escapeBraces)
  .pipe(text);
const secrets = z
  .record(variableName, secret)
  .default({})
  .describe("Variables whose values no run, diff, log or page shows; texts only.");
const areFew = (owner: Readonly<Record<"variables" | "secrets", object>>): boolean =>
  Object.keys(owner.secrets).length === 0 ||
  Object.keys({ ...owner.variables, ...owner.secrets }).length <= policyLimits.variables;
const tooMany = { error: `At most ${policyLimits.variables} variables and secrets together.`, path: ["secrets"] };
const env = z
  .record(textMatching(/^[A-Za-z_]\w*$/u, "A name has letters, digits and _, and begins with no digit."), z.string())
  .transform((values) => Object.entries(values).map(([name, value]) => `${name}=${value}`))
  .pipe(z.array(text).max(policyLimits.variables))
  .optional()
  .describe("Variables of the environment, for the command and its guards: the place for secrets.");

const ids = z.array(word).max(resourceLimits.relations).default([]);
const relations = {
  depends_on: ids.describe("Resources that come first, such as `package nginx`; without them this one is skipped."),
  notify: ids.describe("Resources to refresh when this one changed: a service restarts, a command runs."),
};
export const twoFieldsText = "Owner and group are two fields: `owner: root` and `group: root`.";
const account = word.regex(/^[^:]*$/u, twoFieldsText);
const ownership = {
  mode: mode.optional().describe('Octal, in quotes: "0644"; left as it is unless given.'),
  owner: account.optional().describe("A user; left as it is unless given."),
  group: account.optional().describe("A group; left as it is unless given."),
};

const check = word
  .optional()
  .describe(
    "A command that has to accept the change. With %s it gets the path of the new file before that replaces the old " +
      "one; without, it runs with the change made, and the old file is put back if it fails.",
  );
const inPlace = z
  .boolean()
  .default(false)
  .describe("Writes over a file that is mounted, as /etc/hosts in a container; a crash may leave it half written.");

const source = text
  .refine(isSourcePath, "A source lies below files/ of stacks/, such as files/motd, and holds no `..`, `.` or `//`.")
  .refine((value) => !value.includes("{{"), "A source is read when it is published, so its path takes no variables.")
  .optional()
  .describe("A file of stacks/ that has all that is in it, such as files/nginx.conf: any bytes, up to 16 MiB.");

const file = z
  .strictObject({
    file: path.describe("Where the file is."),
    content: bounded(resourceLimits.contentBytes).optional().describe("All that is in it."),
    source,
    template: z.boolean().default(false).describe("What is in it is a template of Liquid, with conditions and loops."),
    check,
    in_place: inPlace,
    ensure,
    ...ownership,
    ...relations,
  })
  .refine((value) => value.ensure === "absent" || value.content !== undefined || value.source !== undefined, {
    error: "A file that should be there needs its content.",
    path: ["file"],
  })
  .refine((value) => value.content === undefined || value.source === undefined, {
    error: "A file has its content or a source, not both.",
    path: ["source"],
  })
  .refine((value) => value.ensure === "present" || value.check?.includes("%s") !== true, {
    error: "A file that should be absent has no path for %s; without it the check runs once the file is removed.",
    path: ["check"],
  })
  .describe("A file and all that is in it.");
const directory = z
  .strictObject({ directory: path.describe("Where it is."), ensure, ...ownership, ...relations })
  .describe("A directory.");
const symlink = z
  .strictObject({
    symlink: path.describe("Where the link is."),
    target: text.default("").describe("Where it leads."),
    ensure,
    ...relations,
  })
  .refine((value) => value.ensure === "absent" || value.target !== "", {
    error: "A link that should be there needs its target.",
    path: ["symlink"],
  })
  .describe("A symbolic link.");
// eslint-disable-next-line no-control-regex -- as above
const oneLine = text.regex(/^[^\n\r\u0000]+$/u, "This is one line, and not empty.");
const line = z
  .strictObject({
    line: oneLine.describe("The whole line."),
    in: path.describe("The file it belongs to; the rest of that file is the machine's."),
    replaces: oneLine
      .optional()
      .describe("The line that begins with these words is replaced; when none does, the line is added."),
    multiple: z.boolean().default(false).describe("Replaces all lines that begin so; else several are refused."),
    continued: z
      .boolean()
      .optional()
      .describe("Whether the lines below are the rest of the setting and go with it, where the file leaves that open."),
    after: oneLine
      .optional()
      .describe("The line belongs below the first one that begins with these words, and is added right there."),
    before: oneLine
      .optional()
      .describe("The line belongs above the next one that begins with these words, and is added right there."),
    section: oneLine
      .optional()
      .describe("The section it belongs to, as `mysqld` for [mysqld], or `Match Group sftp`; a missing one is added."),
    check,
    in_place: inPlace,
    ensure,
    ...relations,
  })
  .refine((value) => !value.multiple || (value.replaces !== undefined && value.ensure === "present"), {
    error: "This says that all lines are replaced which begin as `replaces` says; without one there are none.",
    path: ["multiple"],
  })
  .refine((value) => value.section === undefined || (value.after ?? value.before) === undefined, {
    error: "A line has its place by `section`, or by `after` and `before`.",
    path: ["section"],
  })
  .describe("One line of a text file.");
const command = z
  .strictObject({
    command: word.describe("What it is called."),
    run: word.describe("What /bin/sh -c runs."),
    unless: word.optional().describe("Not run when this command succeeds."),
    only_if: word.optional().describe("Run only when this command succeeds."),
    creates: path.optional().describe("Not run when this path is there."),
    cwd: path.optional().describe("The directory it runs in."),
    env,
    timeout: z.number().int().min(1).max(resourceLimits.timeoutS).default(300).describe("Seconds until it is ended."),
    refresh_only: z.boolean().default(false).describe("Run only when another resource notifies it."),
    ...relations,
  })
  .describe("A command, with what keeps it from running again.");
const nameOfPackage = nameMatching(packageName, "A package is named as Debian names packages.");
const packageForm = z
  .strictObject({
    package: nameOfPackage.describe("Its name in the machine's package manager."),
    ensure,
    version: word.optional().describe("Exactly this version; any unless given."),
    hold: z.boolean().optional().describe("Whether upgrades by others pass over it; left as it is unless given."),
    may_remove: z
      .array(nameOfPackage)
      .min(1)
      .max(resourceLimits.removals)
      .optional()
      .describe("Other packages that may be removed when this one is installed, changed or removed."),
    ...relations,
  })
  .refine((value) => value.ensure === "present" || value.hold !== true, {
    error: "Only a package that should be there is put on hold.",
    path: ["hold"],
  })
  .describe("A package.");
const service = z
  .strictObject({
    service: nameMatching(serviceName, "A service is named as systemd names units.").describe("Its name."),
    running: z.boolean().optional().describe("Left as it is unless given."),
    enabled: z.boolean().optional().describe("Whether it starts with the machine; left as it is unless given."),
    ...relations,
  })
  .describe("A service.");
const scheduleText = "A schedule has five fields as crontab(5) has them, or is a word like @daily.";
const cron = z
  .strictObject({
    cron: textMatching(/^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$/u, "A job is called by letters, digits, _ and -.").describe(
      "Its name.",
    ),
    schedule: textMatching(/^(@[a-z]+|[0-9A-Za-z*,/-]+( +[0-9A-Za-z*,/-]+){4})$/u, scheduleText)
      .refine(isSchedule, scheduleText)
      .optional()
      .describe("Minute, hour, day, month, weekday; or a word like @daily."),
    run: oneLine
      .refine((run) => bytesOf(run) <= resourceLimits.jobBytes, "Cron passes over so long a command; put it in a file.")
      .optional()
      .describe("The command."),
    user: word
      .regex(/^[^:]*$/u, "A job has a user, and no group.")
      .default("root")
      .describe("Who runs it."),
    ensure,
    ...relations,
  })
  .refine((value) => value.ensure === "absent" || (value.schedule !== undefined && value.run !== undefined), {
    error: "A job that should be there needs its `schedule` and what to `run`.",
    path: ["cron"],
  })
  .describe("A job that runs by the clock.");
const nameOfAccount = nameMatching(
  accountName,
  "A name has up to 32 letters, digits, _, - and dots, and begins with a letter or _.",
);
const accountNumber = z.number().int().min(0).max(resourceLimits.accountNumber).optional();
const system = z.boolean().default(false).describe("Created for a program, with a number below those of people.");
const inPasswd = (field: z.ZodString): z.ZodOptional<z.ZodString> =>
  field.refine((value) => !/[:\p{Cc}]/u.test(value), "This holds no colon and no control character.").optional();
/** Other kinds have the keys `user` and `group` too; zod would take a form with unknown keys for the one meant. */
function rejectStrangeKeys({ issues }: z.core.ParsePayload): void {
  for (const issue of issues) if (issue.code === "unrecognized_keys") Object.assign(issue, { continue: false });
}
const keepsRoot = { error: "Root is never removed.", path: ["ensure"] };
const user = z
  .strictObject({
    user: nameOfAccount.describe("Its name."),
    ensure,
    uid: accountNumber.describe("Its number; a free one unless given. A user that exists is never renumbered."),
    group: account.optional().describe("Its primary group; for a new user one of its own name unless given."),
    groups: z.array(account).max(resourceLimits.groups).optional().describe("Further groups; it stays in others."),
    home: inPasswd(path).describe("Its home; made where it is missing, never moved or removed."),
    shell: inPasswd(path).describe("Its login shell; left as it is unless given."),
    comment: inPasswd(text).describe("Its full name; left as it is unless given."),
    system,
    authorized_keys: z
      .array(word.refine((key) => key.includes("{{") || keyFingerprint(key.trim()) !== null, keyForm))
      .max(resourceLimits.keys)
      .optional()
      .describe("Public keys for ssh. One that leaves this list is removed; those that others added stay."),
    exclusive_keys: z.boolean().default(false).describe("Also removes the keys that others added."),
    ...relations,
  })
  .refine((value) => value.ensure === "present" || value.user !== "root", keepsRoot)
  .refine((value) => !value.exclusive_keys || value.authorized_keys !== undefined, {
    error: "This removes all keys but those of `authorized_keys`; give them, or write `authorized_keys: []`.",
    path: ["exclusive_keys"],
  })
  .check(rejectStrangeKeys)
  .describe("A user, with its home and its keys for ssh.");
const group = z
  .strictObject({
    group: nameOfAccount.describe("Its name."),
    ensure,
    gid: accountNumber.describe("Its number; a free one unless given. A group that exists is never renumbered."),
    system,
    ...relations,
  })
  .refine((value) => value.ensure === "present" || value.group !== "root", keepsRoot)
  .check(rejectStrangeKeys)
  .describe("A group; each user says which ones it is in.");

export const resourceForms = [
  file,
  directory,
  symlink,
  line,
  command,
  packageForm,
  service,
  cron,
  user,
  group,
] as const;
const resource = z.union(resourceForms);
export type ResourceForm = z.output<typeof resource>;

/** A file of configcrates/. */
export const crateFile = z
  .strictObject({
    variables: variables
      .default({})
      .describe("Values for {{ name }} in its texts; a line of envoys.vgo may give others."),
    secrets,
    resources: z
      .array(resource)
      .max(
        resourceLimits.resources,
        `A machine gets at most ${resourceLimits.resources} resources; bring many files as one package or archive.`,
      )
      .default([])
      .describe("In the order they are applied."),
  })
  .refine(areFew, tooMany);
export type CrateFile = z.output<typeof crateFile>;

/** envoys.vgo: the first line that matches a hostname says what its machine gets. */
export const envoysFile = z
  .array(
    z
      .strictObject({
        match: pattern().describe("Which hostnames."),
        crates: z
          .array(textMatching(crateName, "A crate is called by a-z, 0-9, - and _."))
          .max(policyLimits.crates)
          .default([])
          .describe("Crates, in the order they are applied."),
        variables: variables.default({}).describe("Values that come before those of the crates."),
        secrets,
      })
      .refine(areFew, tooMany),
  )
  .max(policyLimits.lines);
export type EnvoysFile = z.output<typeof envoysFile>;

/** The JSON Schema of a configcrate, for editors. */
export function crateJsonSchema(): object {
  return { ...z.toJSONSchema(crateFile, { io: "input" }), title: "configcrate of Vigo Spanner" };
}

/** The JSON Schema of envoys.vgo, for editors. */
export function envoysJsonSchema(): object {
  return { ...z.toJSONSchema(envoysFile, { io: "input" }), title: "envoys.vgo of Vigo Spanner" };
}
