/** The `locale` resource: a line of /etc/locale.gen, and the locale that Debian's `locale-gen` compiles from it. */
import { Refused } from "../../../../adapters/os/refused.ts";
import type { LocaleResource } from "../../../../core/policy/resource.ts";
import { requireSuccess } from "../commands/program-result.ts";
import { checkPath, ok, type CheckResult, type ResourceContext } from "../context.ts";
import { readEntry, statusOfKind } from "../files/entry.ts";
import { editedFile } from "../lines/edited-file.ts";
import { editedFileBytesMax } from "../lines/line.ts";

const listPath = "/etc/locale.gen";
const supportedPaths = ["/usr/share/i18n/SUPPORTED", "/usr/local/share/i18n/SUPPORTED"];
const timeoutS = 1_800;

export async function checkLocale({ name, ensure }: LocaleResource, ctx: ResourceContext): Promise<CheckResult> {
  const isMeant = (line: string): boolean => plainName(line.trim().split(/\s/u, 1)[0] ?? "") === plainName(name);
  const isCompiled = async (): Promise<boolean> => {
    const listed = await ctx.run(["locale", "-a"], { timeoutS: 60, outputBytesMax: editedFileBytesMax });
    return requireSuccess(listed, "LOCALE_FAILED", "The locales cannot be listed", name).split("\n").some(isMeant);
  };
  if (ctx.family === "redhat" && plainName(name) !== "C.utf8") {
    if ((await isCompiled()) === (ensure === "present")) return ok;
    const entry = `{package: glibc-langpack-${name.split(/[_.@]/u, 1)[0] ?? ""}, ensure: ${ensure}}`;
    const message = `The locales of this system come in packages; put \`${entry}\` before this resource.`;
    throw new Refused({ code: "LOCALE_UNKNOWN", message, value: name, next: "locale -a" });
  }
  const file = editedFile(listPath, ctx);
  const isListed = file.lines.some(({ text }) => isMeant(text));
  // The C library brings this one along, so it is neither listed nor removed.
  const isBuiltIn = plainName(name) === "C.utf8";
  if (isBuiltIn || (ensure === "absent" && !isListed)) return ok;
  const edit = file.withLines(
    ensure === "absent"
      ? // The line stays as a comment, since locale-gen does nothing for an empty list.
        file.lines.map((line) => (isMeant(line.text) ? { ...line, text: `# ${line.text}` } : line))
      : [...file.lines, ...(isListed ? [] : [{ text: supportedLine(name, isMeant, ctx), end: "\n" }])],
  );
  // The locales belong to the whole machine, so in a root only the list is kept.
  if (ctx.tree.root !== null) return edit;
  if (edit.type === "ok" && (await isCompiled())) return ok;
  const apply = async (): Promise<void> => {
    if (edit.type === "differs") await edit.apply();
    await generateLocales(name, ensure === "absent" ? [] : ["--keep-existing"], ctx);
    if (ensure === "absent" || (await isCompiled())) return;
    const message = `locale-gen has not made this locale; look at its line in ${listPath}.`;
    throw new Refused({ code: "LOCALE_FAILED", message, value: name, next: "locale-gen" });
  };
  return { ...edit, type: "differs", summary: ensure === "absent" ? "removed" : "generated", apply };
}

/** Throws `Refused` (LOCALE_FAILED) with this `subject`. */
export async function generateLocales(
  subject: string,
  options: readonly string[],
  ctx: ResourceContext,
): Promise<void> {
  const result = await ctx.run(["locale-gen", ...options], { timeoutS, isChange: true });
  requireSuccess(result, "LOCALE_FAILED", "locale-gen failed", subject);
}

/** The name as the C library compares it: `en_US.UTF-8` is `en_US.utf8`. */
function plainName(name: string): string {
  return name.replace(/(?<=\.)[^@]*/u, (charset) => charset.toLowerCase().replaceAll("-", ""));
}

/** The line for the list, which also has the character set. Throws `Refused` (LOCALE_UNKNOWN). */
function supportedLine(name: string, isMeant: (line: string) => boolean, ctx: ResourceContext): string {
  const texts = supportedPaths.map((path) =>
    checkPath(
      ctx,
      path,
      "absent",
      (at) => at && statusOfKind(at, "file") && readEntry(at, editedFileBytesMax).bytes.toString(),
    ),
  );
  const line = texts.flatMap((text) => text?.split("\n") ?? []).find((one) => one !== "" && isMeant(one));
  if (line !== undefined) return line;
  const message =
    texts[0] === null
      ? "This machine cannot generate locales; put `package: locales` before this resource."
      : "This machine knows no such locale; write its name as the list of locales has it.";
  throw new Refused({ code: "LOCALE_UNKNOWN", message, value: name, next: `less ${supportedPaths[0]}` });
}
