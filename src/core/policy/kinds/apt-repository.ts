/** The kind `apt_repository`: a source of Debian packages, with the key that signs it. */
import { resourceLimits } from "../resource-limits.ts";
import { computedFrom, optional, required } from "./field.ts";
import { aboutSha256, aboutUrl, sha256, source, sourcePath, url } from "./files.ts";
import { kind } from "./kind.ts";
import { common, ensure } from "./shared-fields.ts";
import { absolutePath, choice, list, longText, nameMatching, nonEmpty } from "./value.ts";

/** What the fields look like once their variables are filled in. Apt ignores a file with any other name. */
export const repositoryForms = {
  name: /^[A-Za-z0-9][\w.-]{0,99}$/u,
  url: /^[a-z][a-z0-9+]*:(?!\/\/[^/]*@)\/[!-~]+$/u,
  words: /^[!-~]+(?: [!-~]+)*$/u,
} as const;

/** What Debian, its ports and Ubuntu call architectures. */
export const debianArchitecture =
  /^(?:all|alpha|amd64(?:v3)?|arm(?:64|el|hf)|hppa|i386|ia64|loong64|m68k|mips\w*|powerpc|ppc64(?:el)?|riscv64|s390x|sh4|sparc64|x32)$/u;

export const sourcesFolder = "/etc/apt/sources.list.d";

export function repositoryPath({ name }: { readonly name: string }): string {
  return `${sourcesFolder}/${name}.sources`;
}

/** Its value may end in a /, which that of a fact never does. */
const endsInVariable = /\{\{(?!\s*envoy\.)[^{}]*\}\}$/u;
const wordsMax = 32;
const nameText = "A repository is named with letters, digits, `_`, `-` and `.`, such as docker.";
const urlText =
  "This is the address alone, such as https://example.com/debian; a password belongs into /etc/apt/auth.conf.d.";
const words = nonEmpty(nameMatching(repositoryForms.words, "This is a word, such as stable, main or amd64."));
const whenFilled = nameMatching(repositoryForms.words, "this is empty, or no word.");

function keysOf(one: Readonly<Partial<Record<"key" | "source" | "keyUrl" | "signedBy", unknown>>>): number {
  return [one.key, one.source, one.keyUrl, one.signedBy].filter((given) => given !== undefined).length;
}

export const aptRepository = kind("apt_repository", {
  number: 17,
  level: 6,
  about: "A repository of apt, with the key that signs it.",
  fields: {
    name: required(nonEmpty(nameMatching(repositoryForms.name, nameText)), {
      number: 1,
      about: "The name of its files in /etc/apt, such as docker.",
      whenFilled: nameMatching(repositoryForms.name, "this is not the name of a repository."),
    }),
    url: optional(nonEmpty(nameMatching(repositoryForms.url, urlText)), {
      number: 5,
      about: "Its address, such as https://download.docker.com/linux/debian.",
      whenFilled: nameMatching(repositoryForms.url, "this is no address, or has a password."),
    }),
    suite: optional(words, {
      number: 6,
      about: "Such as stable or {{ envoy.codename }}. That of a flat repository ends in a /.",
      whenFilled,
    }),
    components: optional(list(words, wordsMax), { number: 8, about: "Such as [main].", whenFilled }),
    architectures: optional(list(words, wordsMax), { number: 9, about: "By default the machine's.", whenFilled }),
    types: optional(list(choice(["deb", "deb-src"]), 2, 1), { number: 10, about: "By default [deb]." }),
    key: optional(longText(resourceLimits.contentBytes), { number: 11, about: "The public key, in ASCII armor." }),
    source: computedFrom(
      source,
      optional(sourcePath, { number: 12, key: "key_source", about: "A file of stacks/ with the key, armored or not." }),
    ),
    keyUrl: optional(url, { ...aboutUrl, number: 13, about: "Where the machine fetches the key, armored or not." }),
    keySha256: optional(sha256, { ...aboutSha256, number: 14 }),
    signedBy: optional(absolutePath(), { number: 15, about: "A keyring that the machine has already." }),
    ensure,
    ...common,
  },
  rules: [
    {
      at: "name",
      holds: (one) => one.ensure === "absent" || (one.url !== undefined && one.suite !== undefined),
      message: "This repository needs a `url` and a `suite`; the suite of a flat one is ./ or another folder.",
    },
    {
      at: "suite",
      holds: ({ suite, components = [], ensure }) =>
        ensure === "absent" ||
        suite === undefined ||
        endsInVariable.test(suite) ||
        suite.endsWith("/") === (components.length === 0),
      message: "A suite needs `components`, such as [main], unless it ends in a /: a flat repository has none.",
    },
    {
      at: "name",
      holds: (one) => keysOf(one) <= 1,
      message: "A repository has one of `key`, `key_source`, `key_url` and `signed_by`.",
    },
    {
      at: "name",
      holds: (one) => (one.keyUrl === undefined) === (one.keySha256 === undefined),
      message: "A key that is fetched needs both `key_url` and `key_sha256`, which `curl -L URL | sha256sum` prints.",
    },
    {
      at: "key",
      holds: ({ key }) => key === undefined || /\{\{|-----BEGIN PGP PUBLIC KEY BLOCK-----\s*\n\s*\S.*\r?\n/u.test(key),
      message: "This is a PGP PUBLIC KEY BLOCK with its lines, below `key: |`; else write `key_url` or `key_source`.",
    },
  ],
  clashIn: (merged) => (keysOf(merged) > 1 ? "key" : null),
  file: repositoryPath,
  needs: ({ family }, one) => (family === "debian" || one.ensure === "absent" ? null : "a system of the Debian family"),
});
