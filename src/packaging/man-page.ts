/** The man page of a program, made of its help. */
import { programFolders, type Build, type Program } from "./build.ts";
import { listsCommands, type Help } from "./help-tree.ts";

export function manPage(build: Pick<Build, "version" | "time">, program: Program, tree: readonly Help[]): string {
  const [usage = "", about = "", ...rest] = paragraphsOf(tree[0]?.text ?? "");
  const others = Object.keys(programFolders).filter((name) => name !== program);
  const date = build.time.toISOString().slice(0, 10);
  return [
    `.TH ${program.toUpperCase()} 1 ${date} "${build.version}" "Vigo Spanner"\n.nh\n.ad l`,
    `.SH NAME\n${program} \\- ${escaped(about.replaceAll("\n", " ").replace(/[.:;](?: .*)?$/u, ""))}`,
    `.SH SYNOPSIS\n${escaped(usage.replace("Usage: ", ""))}`,
    ".SH DESCRIPTION",
    ...[about, ...rest].map(paragraph),
    ".SH COMMANDS",
    ...tree.slice(1).flatMap(({ words, text }) => {
      return [`.SS ${escaped([program, ...words].join(" "))}`, ...paragraphsOf(text).map(paragraph)];
    }),
    `.SH SEE ALSO\n${others.map((name) => `\\fB${name}\\fR(1)`).join(", ")}; on servers, /usr/share/doc/vigosrv\n`,
  ].join("\n");
}

function paragraphsOf(text: string): string[] {
  return text.trim().split(/\n{2,}/u);
}

/** Lists are reflowed for the reader's width; text that is laid out with spaces stays as it is. */
function paragraph(text: string): string {
  const [title = "", ...items] = text.split(/\n {2}(?=\S)/u);
  if (!["Options:", "Arguments:"].includes(title) && !listsCommands(text)) {
    return text.includes("  ") ? `.PP\n.nf\n${escaped(text)}\n.fi` : `.PP\n${escaped(text)}`;
  }
  const entries = items.map((item) => {
    const [term = "", ...lines] = item.split(/\s{2,}/u);
    return `.TP\n\\fB${escaped(term)}\\fR\n${escaped(lines.join(" "))}`;
  });
  return [`.PP\n${title}`, ...entries].join("\n");
}

/** Escapes text for roff, so that nothing is read as markup and examples can be pasted. */
function escaped(text: string): string {
  const signs: Record<string, string> = { "\\": "\\e", "'": "\\(aq", "`": "\\(ga", "~": "\\(ti", "-": "\\-" };
  return text.replace(/[\\'`~-]/gu, (sign) => signs[sign] ?? sign).replace(/^\./gmu, "\\&.");
}
